import { listNames } from "../../../base/text.ts";
import { refuse, type CommandContext } from "../../../cli/command.ts";
import { inBackground, poll } from "../../../cli/progress/poll.ts";
import type { CertificateJson } from "../json/proxy-json.ts";
import { CERTIFICATES_PATH } from "./cert.ts";
import { readProxyStatus } from "./proxy-status.ts";

/** The CA may cache the old records for a minute. Let's Encrypt allows only five failures an hour. */
const ATTEMPTS_MS = [65_000, 45_000];
const POLL = { intervalMs: 500, interrupted: inBackground("skein proxy cert ls") };

/** Repeats the orders that failed before DNS had these names, and waits until the proxy serves them. */
export async function awaitCertificates(
  context: CommandContext,
  names: readonly string[],
): Promise<void> {
  const { client, clock, stdout } = context;
  if ((await readProxyStatus(context)).State === "disabled") return;
  const read = async () => {
    const all = (await client.get<CertificateJson[]>(CERTIFICATES_PATH)).flatMap(
      ({ ID: id, Names: [name = ""], Problem: problem }) =>
        names.includes(name) && !name.startsWith("*") ? { id, name, problem } : [],
    );
    const missing = all.filter(({ id }) => id === "");
    const isServed = missing.length === 0 && (await readProxyStatus(context)).State !== "updating";
    return { all, missing, isServed };
  };
  let now = await read();
  if (now.all.length === 0) return;
  const awaited = listNames(now.all.map(({ name }) => name));
  if (!now.isServed) stdout.write(`Waiting for the certificate of ${awaited}\n`);
  for (const limitMs of ATTEMPTS_MS) {
    for (const { name } of now.missing.filter(({ problem }) => problem !== ""))
      await client.post(`${CERTIFICATES_PATH}/${name}/renew`, {});
    const endMs = clock.monotonicMs() + limitMs;
    now = await poll(
      context,
      POLL,
      read,
      ({ isServed }) => isServed || clock.monotonicMs() > endMs,
    );
    if (now.isServed) break;
  }
  const problems = now.missing.map(
    ({ name, problem }) => problem || `${name} has no certificate yet.`,
  );
  if (!now.isServed)
    refuse(
      [
        "DNS is set, but HTTPS is not ready yet. Skein keeps trying: see 'skein proxy ls'.",
        ...problems,
      ].join("\n"),
    );
  stdout.write(`HTTPS is ready for ${awaited}.\n`);
}
