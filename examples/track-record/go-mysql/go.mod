module gomysql

go 1.24

require github.com/go-sql-driver/mysql v1.4.0

require google.golang.org/appengine v1.6.8 // indirect
