production:
  email_delivery:
    delivery_method: :smtp
    smtp_settings: {address: smtp.example.com, port: 25}
