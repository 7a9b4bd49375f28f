module gomysql

go 1.24

require github.com/go-sql-driver/mysql v1.3.0
