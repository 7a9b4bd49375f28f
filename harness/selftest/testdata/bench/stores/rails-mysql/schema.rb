require_relative "models"

ActiveRecord::Schema.define(version: 1) do
  create_table(:customers) { |t| t.string :email, null: false }
  create_table :orders do |t|
    t.references :customer, null: false, foreign_key: true
    t.integer :amount_cents, null: false
    t.string :status, null: false
    t.string :charge
    t.timestamps
  end
end
