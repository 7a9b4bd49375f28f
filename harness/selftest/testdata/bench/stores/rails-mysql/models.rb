require "active_record"

ActiveRecord::Base.establish_connection("mysql2://shop:secret@db.internal/shop_production")

class Customer < ActiveRecord::Base; end

class Order < ActiveRecord::Base
  belongs_to :customer
  enum status: {submitted: "submitted", paid: "paid"}
end
