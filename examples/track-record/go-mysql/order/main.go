// Command order inserts an order through database/sql.
package main

import (
	"database/sql"
	"log"

	_ "github.com/go-sql-driver/mysql"
)

func main() {
	db, err := sql.Open("mysql", "shop@tcp(mysql.internal:3306)/shop")
	if err != nil {
		log.Fatal(err)
	}
	_, err = db.Exec("insert into orders (item) values (7)")
	log.Println("told:", err)
}
