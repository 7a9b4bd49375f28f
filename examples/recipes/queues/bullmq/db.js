import { readFileSync } from "node:fs";
import pg from "pg";

export const db = new pg.Pool({ connectionString: process.env.DATABASE_URL });
db.on("error", console.error).on("connect", (client) => client.on("error", console.error));

export async function transaction(work) {
  const client = await db.connect();
  try {
    await client.query("begin");
    await work(client);
    await client.query("commit");
    client.release();
  } catch (error) {
    client.release(true); // closes the connection, which rolls back
    throw error;
  }
}

await transaction((tx) => tx.query(readFileSync("schema.sql", "utf8")));
