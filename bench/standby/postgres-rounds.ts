import { chmod, readFile, readdir, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { ROUND_MS } from "../../src/features/standby/manager/pacing.ts";
import { run } from "../../test/e2e/rig/shell.ts";
import { mountPool } from "../../test/e2e/standby/loop-pools.ts";

const RATE = 150;
const ROWS = 100_000;
const SETUP_MS = 300_000;
const { signal } = new AbortController();

/** Random keys and hashes, and words that are drawn one by one, which compress less well than sentences. */
const SCHEMA = `
create table corpus (words text[]);
insert into corpus values (string_to_array(pg_read_file(:'words'), ' '));
create table words as select n::int, word from corpus, unnest(words) with ordinality as w(word, n);
alter table words add primary key (n);
create function prose(length int) returns text language sql as $$
  select string_agg((select word from words where n = drawn), ' ') from (
    select 1 + floor(random() * (select max(n) from words))::int as drawn from generate_series(1, length)) draws $$;
create function hash() returns text language sql as $$ select encode(sha256(uuid_send(gen_random_uuid())), 'hex') $$;
create table orders (
  number serial unique, id uuid primary key default gen_random_uuid(), customer uuid default gen_random_uuid(),
  token text unique default hash(), note text default prose(40), changed timestamptz default clock_timestamp(),
  details jsonb default jsonb_build_object('session', gen_random_uuid(), 'etag', hash(), 'total', random() * 500, 'title', prose(5)));
create index on orders (customer);
insert into orders select from generate_series(1, ${ROWS});
vacuum analyze;
checkpoint;`;

const TRANSACTION = `\\set number random(1, ${ROWS})
begin;
insert into orders default values;
update orders set token = default, details = default, changed = default where number = :number;
commit;`;

export interface Round {
  readonly isWhole: boolean;
  readonly chunks: readonly Uint8Array[];
}

/** Runs this machine's Postgres in a pool. Yields the streams of the first copy, and of the rounds under writes. */
export async function* postgresRounds(seconds: number): AsyncGenerator<Round> {
  const cleanups: (() => unknown)[] = [];
  const { root, pool } = await mountPool({ teardown: (each) => void cleanups.unshift(each) }, "3G");
  const programs = (await run(["pg_config", "--bindir"])).trim();
  const asPostgres = (program: string, ...args: string[]): Promise<string> =>
    run(["runuser", "-u", "postgres", "--", join(programs, program), ...args], {
      cwd: pool.live,
      timeoutMs: 2_000 * seconds + SETUP_MS,
    });
  const round = async (number: number): Promise<Round> => {
    await run(["sync", "-f", root]);
    await pool.take(`${number}-0`, signal);
    const base = number > 1 ? `${number - 1}-0` : undefined;
    const chunks: Uint8Array[] = [];
    for await (const chunk of pool.send(`${number}-0`, base, signal)) chunks.push(chunk);
    await pool.keep([`${number}-0`], signal);
    return { isWhole: base === undefined, chunks };
  };
  try {
    await chmod(dirname(root), 0o755);
    await pool.createLive(undefined, signal);
    await writeFile(join(pool.live, "words"), await wordsOfManual());
    await writeFile(join(pool.live, "schema"), SCHEMA);
    await writeFile(join(pool.live, "transaction"), TRANSACTION);
    await run(["chown", "postgres", pool.live]);
    await asPostgres("initdb", "--no-sync", "data");
    const options = `-k ${pool.live} -c listen_addresses=`;
    await asPostgres("pg_ctl", "start", "-D", "data", "-l", "log", "-o", options);
    cleanups.unshift(() => asPostgres("pg_ctl", "stop", "-D", "data", "-m", "immediate"));
    const variables = ["-v", "ON_ERROR_STOP=1", "-v", `words=${pool.live}/words`];
    await asPostgres("psql", "-h", pool.live, ...variables, "-f", "schema");
    yield await round(1);
    const args = `-n -c 4 -f transaction --rate ${RATE} -T ${seconds}`.split(" ");
    const load = asPostgres("pgbench", "-h", pool.live, ...args).then(() => true);
    for (let number = 2, isDone = false; !isDone; number++) {
      isDone = await Promise.race([load, setTimeout(ROUND_MS, false)]);
      yield await round(number);
    }
  } finally {
    for (const cleanup of cleanups) await cleanup();
  }
}

async function wordsOfManual(): Promise<string> {
  const paths = (await readdir("docs", { recursive: true })).filter((each) => each.endsWith(".md"));
  const texts = await Promise.all(paths.map((path) => readFile(join("docs", path), "utf8")));
  return (texts.join(" ").match(/[a-z]+[,.]?/gi) ?? []).join(" ");
}
