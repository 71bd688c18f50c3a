// Only a request from outside passes DNS, the firewalls and a CDN, as a visitor's does.

import { Agent } from "node:https";
import { urlToHttpOptions } from "node:url";
import { messageOf } from "../../base/errors.ts";
import type { CommandContext } from "../../cli/command.ts";
import { escapeForTerminal } from "../../cli/format/terminal-text.ts";
import { inBackground, poll } from "../../cli/progress/poll.ts";
import { CLUSTER_CA } from "../../features/proxy/core/certificates/issuers.ts";
import { readProxyStatus } from "../../features/proxy/cli/proxy-status.ts";
import type { CertificateJson } from "../../features/proxy/json/proxy-json.ts";
import { pageOf, pageWorks } from "../../model/proxy/page.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import { CERTIFICATES_PATH } from "../../features/proxy/cli/cert.ts";
import { send, transportTo } from "../../rpc/engine-api/http-client.ts";

/** The names of a zone share their way in, so a few of them show its faults. */
const MAX_NAMES = 10;
const MAX_REDIRECTS = 5;
const TIMEOUT_MS = 10_000;
/** keepalived needs several seconds to take its address. */
const RETRY_FOR_MS = 15_000;
const POLL = { intervalMs: 3000, interrupted: inBackground("skein entry") };

interface Site {
  readonly url: URL;
  /** The cluster's root, if that has signed the name's certificate. */
  readonly ca: string | undefined;
}

interface Result {
  readonly works: boolean;
  readonly text: string;
}

/** Requests the routed names among `names`. A failure is only a warning: this machine may not see what visitors see. */
export async function requestSites(
  context: CommandContext,
  names: readonly string[],
): Promise<void> {
  const { clock, stdout, stderr } = context;
  const sites = await sitesOf(context, names);
  const endMs = clock.monotonicMs() + RETRY_FOR_MS;
  const check = async (site: Site) => {
    const isFinal = ({ works }: Result): boolean => works || clock.monotonicMs() > endMs;
    return { ...site, ...(await poll(context, POLL, () => visit(context, site), isFinal)) };
  };
  for (const { url, works, text } of await Promise.all(sites.map(check))) {
    const line = escapeForTerminal(stdout, `${url.href} ${text}`);
    if (works) stdout.write(`${line}\n`);
    else stderr.write(`WARNING: ${line}\n`);
  }
}

/** Warns of the names that have no certificate, and omits them. */
async function sitesOf(
  context: CommandContext,
  names: readonly string[],
): Promise<readonly Site[]> {
  const { client, stderr } = context;
  const { State: state, Routes: routes } = await readProxyStatus(context);
  if (state === "disabled") return [];
  const certificates = await client.get<CertificateJson[]>(CERTIFICATES_PATH);
  const chosen = names
    .filter((name) => !name.startsWith("*"))
    .flatMap((name) => routes.find(({ Host }) => Host === name) ?? []);
  const sites: Site[] = [];
  for (const { Host: name, Path: path, URL: url = `https://${name}${path}` } of chosen.slice(
    0,
    MAX_NAMES,
  )) {
    const certificate = certificates.find(({ Names }) => Names.includes(name));
    if (certificate?.ID === "") {
      stderr.write(
        `WARNING: ${name} has no certificate yet. Once the name leads here, run 'skein proxy cert renew ${name}'.\n`,
      );
      continue;
    }
    const root =
      certificate?.Issuer === CLUSTER_CA
        ? await client.post<{ Certificate: string }>(`${CERTIFICATES_PATH}/root`, {})
        : undefined;
    sites.push({ url: new URL(url), ca: root?.Certificate });
  }
  return sites;
}

async function visit({ clock, interrupt }: CommandContext, site: Site): Promise<Result> {
  return withDeadline(clock, TIMEOUT_MS, interrupt, (signal) => follow(site, [], signal)).catch(
    (error: unknown) => {
      interrupt.throwIfAborted();
      // Node.js reports the failures of several addresses in one error without a message.
      const cause: unknown = error instanceof AggregateError ? error.errors[0] : error;
      return {
        works: false,
        text: `does not answer this machine: ${messageOf(cause)}. Check the name's records, which may still be cached, and the firewall.`,
      };
    },
  );
}

/** Follows redirects within the host name, also to another scheme: a CDN may be in between. */
async function follow(
  { url, ca }: Site,
  earlier: readonly string[],
  signal: AbortSignal,
): Promise<Result> {
  // The agent selects the protocol.
  const agent = url.protocol === "https:" && new Agent({ ca });
  const transport = transportTo({ ...urlToHttpOptions(url), agent });
  const response = await send(transport, { path: url.pathname + url.search, signal });
  const { statusCode: status = 0, headers, socket } = response;
  const answer = `answers with status ${status} from ${socket.remoteAddress ?? url.host}.`;
  response.destroy();
  const { location } = headers;
  const next =
    location !== undefined && status >= 300 && status < 400 ? new URL(location, url) : undefined;
  const seen = [...earlier, url.href];
  if (next?.hostname !== url.hostname || seen.length > MAX_REDIRECTS)
    return { works: pageWorks(pageOf(status)), text: answer };
  if (!seen.includes(next.href)) return follow({ url: next, ca }, seen, signal);
  return {
    works: false,
    text: "redirects to itself in a loop. Cloudflare's Flexible mode causes that: set the zone's SSL/TLS mode to Full (strict).",
  };
}
