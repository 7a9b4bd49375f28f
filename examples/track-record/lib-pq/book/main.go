// Command book books one order through database/sql.
package main

import (
	"database/sql"
	"log"
	"os"

	_ "github.com/jackc/pgx/v5/stdlib"
	_ "github.com/lib/pq"
)

func main() {
	db, err := sql.Open(os.Getenv("DRIVER"), "postgres://shop:secret@db.internal/shop?sslmode=disable")
	if err != nil {
		log.Fatal(err)
	}
	_, err = db.Exec("insert into bookings (item) values ($1)", 7)
	log.Println("told:", err)
}
