// Each database runs beside a client in its own container. The client logs every row that was confirmed to a
// file of this machine, which all hosts share and no fault touches.

import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { tagOf, type ImageName } from "../projects/debian-images.ts";

export interface Writer {
  readonly image: ImageName;
  readonly directory: string;
  readonly server: string;
  /** Runs the SQL in `$1`. */
  readonly client: string;
  /** Prints "ok" if the files are intact. */
  readonly check: string;
}

export const WRITERS: Readonly<Record<string, Writer>> = {
  postgres: {
    image: "postgres",
    directory: "/var/lib/postgresql/data",
    server: "exec sh /entrypoint.sh",
    client: 'PGPASSWORD=shop psql -h 127.0.0.1 -U postgres -Atc "$1"',
    // The first count reads the index, and the second the table.
    check:
      "set enable_seqscan = off; select case when (select count(id) from ledger where id > '') = (select count(*) from ledger where ctid is not null) then 'ok' end",
  },
  mariadb: {
    image: "mariadb",
    directory: "/var/lib/mysql",
    server: "touch /docker-entrypoint-initdb.d/none.sql; exec sh /entrypoint.sh",
    client: 'mariadb -h 127.0.0.1 -ushop -pshop -N shop -e "$1"',
    check: "check table ledger",
  },
  sqlite: {
    image: "python",
    directory: "/data",
    server: "exec sleep 86400",
    client: `python3 -c 'import sqlite3, sys; db = sqlite3.connect("/data/db", isolation_level=None); db.execute("pragma journal_mode=wal"); [print(row[0]) for row in db.execute(sys.argv[1])]' "$1"`,
    check: "pragma integrity_check",
  },
};

export const ENVIRONMENT = ["POSTGRES_PASSWORD", "MYSQL_DATABASE", "MYSQL_USER", "MYSQL_PASSWORD"];

/** Returns the arguments of `service create`. */
export function serviceOf(name: string, logs: string): readonly string[] {
  const { image, directory, server, client } = WRITERS[name]!;
  const script = `sql() { ${client}; }
(until sql 'create table if not exists ledger (id varchar(40) primary key)'; do sleep 1; done
 while n=$((n+1)); sleep 1; do
   sql "insert into ledger values ('$(hostname)-$n')" > /dev/null && echo "$(hostname)-$n $(date +%s)" >> /logs/${name}
 done) &
${server}`;
  return [
    ...[
      "--name",
      name,
      "--standby",
      "auto",
      "--stop-signal",
      "SIGKILL",
      "--detach",
      "--no-resolve-image",
    ],
    ...["--mount", `src=${name},dst=${directory}`, "--mount", `type=bind,src=${logs},dst=/logs`],
    ...ENVIRONMENT.flatMap((key) => ["--env", `${key}=shop`]),
    ...[tagOf(image), "sh", "-c", script],
  ];
}

export interface Confirmed {
  readonly id: string;
  readonly container: string;
  /** The row was confirmed before this time. */
  readonly beforeMs: number;
}

export async function confirmedRows(logs: string, name: string): Promise<readonly Confirmed[]> {
  const text = await readFile(join(logs, name), "utf8").catch(() => "");
  return Array.from(
    text.matchAll(/^((\w+)-\d+) (\d+)\n/gm),
    ([, id = "", container = "", seconds]) => ({
      id,
      container,
      beforeMs: (Number(seconds) + 1) * 1000,
    }),
  );
}
