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
    const missing = (await client.get<CertificateJson[]>(CERTIFICATES_PATH)).flatMap(
      ({ ID, Names: [name = ""], Problem: problem }) =>
        ID === "" && names.includes(name) && !name.startsWith("*") ? { name, problem } : [],
    );
    const isServed = missing.length === 0 && (await readProxyStatus(context)).State !== "updating";
    return { missing, isServed };
  };
  let { missing } = await read();
  if (missing.length === 0) return;
  const awaited = listNames(missing.map(({ name }) => name));
  for (const limitMs of ATTEMPTS_MS) {
    stdout.write(`Waiting for the certificate of ${listNames(missing.map(({ name }) => name))}\n`);
    for (const { name } of missing.filter(({ problem }) => problem !== ""))
      await client.post(`${CERTIFICATES_PATH}/${name}/renew`, {});
    const endMs = clock.monotonicMs() + limitMs;
    ({ missing } = await poll(
      context,
      POLL,
      read,
      ({ isServed }) => isServed || clock.monotonicMs() > endMs,
    ));
    if (missing.length === 0) return stdout.write(`HTTPS is ready for ${awaited}.\n`);
  }
  const problems = missing.map(({ name, problem }) => problem || `${name} has no certificate yet.`);
  refuse(["DNS is set, and Skein keeps ordering the certificates.", ...problems].join("\n"));
}
