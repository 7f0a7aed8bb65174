// Keeps notes in PostgreSQL, sessions in Valkey and files in S3.
//   GET, POST /notes    GET /visits    GET, PUT /files/NAME
import { Buffer } from "node:buffer";
import console from "node:console";
import { randomUUID } from "node:crypto";
import { createServer } from "node:http";
import process from "node:process";
import { S3 } from "@aws-sdk/client-s3";
import Redis from "ioredis";
import pg from "pg";

const MAX_BODY_BYTES = 16 << 20;
const { BUCKET: Bucket, CACHE_HOST } = process.env;

// The pool reads PGHOST, PGDATABASE, PGUSER and PGPASSWORD. The timeouts end calls to a server that is gone.
const database = new pg.Pool({ ssl: { rejectUnauthorized: false }, connectionTimeoutMillis: 3000, query_timeout: 5000 });
const cache = new Redis({ host: CACHE_HOST, commandTimeout: 3000, socketTimeout: 5000 });
const s3 = new S3();
for (const client of [database, cache]) client.on("error", (error) => console.error(error.message));

async function body(request) {
  const parts = [];
  let size = 0;
  for await (const part of request) {
    if ((size += part.length) > MAX_BODY_BYTES) throw new Error("The body is too large.");
    parts.push(part);
  }
  return Buffer.concat(parts);
}

async function answer(request, response) {
  const [, kind, Key] = request.url.split("/");
  switch (`${request.method} /${kind}`) {
    case "GET /":
      return "ok\n";
    case "POST /notes":
      await database.query("INSERT INTO notes (text) VALUES ($1)", [String(await body(request))]);
      return "saved\n";
    case "GET /notes":
      return (await database.query("SELECT text FROM notes ORDER BY id")).rows.map((row) => `${row.text}\n`).join("");
    case "GET /visits": {
      const session = /\bsession=([\w-]{1,36})/.exec(request.headers.cookie)?.[1] ?? randomUUID();
      response.setHeader("Set-Cookie", `session=${session}; HttpOnly`);
      await cache.set(session, 0, "EX", 3600, "NX");
      return `${await cache.incr(session)}\n`;
    }
    case "PUT /files":
      await s3.putObject({ Bucket, Key, Body: await body(request) });
      return "saved\n";
    case "GET /files":
      return (await s3.getObject({ Bucket, Key })).Body.transformToByteArray();
    default:
      response.statusCode = 404;
      return "not found\n";
  }
}

await database.query("SELECT pg_advisory_xact_lock(1); CREATE TABLE IF NOT EXISTS notes (id serial PRIMARY KEY, text text)");
process.on("SIGTERM", () => process.exit());
createServer(async (request, response) => {
  response.setHeader("Content-Type", "text/plain; charset=utf-8");
  try {
    response.end(await answer(request, response));
  } catch (error) {
    response.writeHead(error.name === "NoSuchKey" ? 404 : 503).end(`${error.message}\n`);
  }
}).listen(8080);
