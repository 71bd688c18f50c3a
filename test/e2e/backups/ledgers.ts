import { setTimeout } from "node:timers/promises";
import { send, type Target } from "../proxy/client.ts";
import type { Host } from "../rig/host.ts";

/** A store of the project in `fixtures/backup-shop`. */
export interface Ledger {
  readonly name: string;
  /** Returns the number of committed rows and, after a space, 0 if the balances add up. */
  read(): Promise<string>;
  /** Starts a client. The returned function stops it, and throws if a write has failed. */
  load(): Promise<() => Promise<void>>;
}

const POSTGRES = "-h 127.0.0.1 -U postgres postgres";
const MARIADB = "mariadb -h 127.0.0.1 -ushop -pshop -N shop";
const SUMS = ["accounts", "tellers", "branches"].map(
  (table) =>
    `abs(coalesce(sum(delta), 0) - (select sum(${table.charAt(0)}balance) from pgbench_${table}))`,
);
const BOOKING =
  "begin; insert into history (delta) values (7); update account set balance = balance + 7; commit; do sleep(0.02);";
const SCRIPTS = {
  postgres: {
    read: `psql ${POSTGRES} -At -F ' ' -c 'select count(*), ${SUMS.join(" + ")} from pgbench_history'`,
    load: `pgbench ${POSTGRES} --no-vacuum --rate 50 --time 36000`,
  },
  mariadb: {
    read: `${MARIADB} -e "select concat(count(*), ' ', coalesce(sum(delta), 0) - (select balance from account)) from history"`,
    load: `yes '${BOOKING}' | ${MARIADB}`,
  },
};
export type Database = keyof typeof SCRIPTS;

export async function createPgbenchTables(host: Host): Promise<void> {
  await host.docker(
    "exec",
    await containerOf(host, "postgres"),
    "sh",
    "-c",
    `pgbench ${POSTGRES} -iq`,
  );
}

/** The client has its own container, so that a pause of the database does not pause it too. */
export function databaseLedger(host: Host, name: Database): Ledger {
  return {
    name,
    read: async () =>
      host.docker("exec", await containerOf(host, name), "sh", "-c", SCRIPTS[name].read),
    async load() {
      const server = await containerOf(host, name);
      const image = await host.docker("inspect", "--format={{.Image}}", server);
      const network = `--network=container:${server}`;
      const id = await host.docker(
        "run",
        "--detach",
        network,
        image,
        "sh",
        "-c",
        SCRIPTS[name].load,
      );
      return async () => {
        // The client exits at its first error.
        if ((await host.attemptDocker("kill", id)).code !== 0)
          throw new Error(`${name}: ${(await host.attemptDocker("logs", id)).stderr}`);
      };
    },
  };
}

/** SQLite and the uploads, through HTTPS. */
export function siteLedger(target: Target): Ledger {
  const request = async (body?: string): Promise<string> => {
    const { status, text } = await send({ ...target, body });
    if (status !== 200) throw new Error(`the site answered ${status}`);
    return text;
  };
  return {
    name: "site",
    read: request,
    async load() {
      const stopped = new AbortController();
      const done = (async () => {
        while (!stopped.signal.aborted) await Promise.all([request(""), setTimeout(100)]);
      })();
      done.catch(() => undefined); // Thrown below.
      return () => {
        stopped.abort();
        return done;
      };
    },
  };
}

async function containerOf(host: Host, name: Database): Promise<string> {
  const [id = "none"] = await host.containerIds({
    label: [`com.docker.swarm.service.name=shop_${name}`],
  });
  return id;
}
