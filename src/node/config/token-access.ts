import type { TokenAccess } from "../../api/access/token-access.ts";
import { OperationalError } from "../../base/errors.ts";
import type { TokenChecker } from "../../manager/access/token-checker.ts";
import { generateKeys, keyPem } from "../../security/keys.ts";
import { issueServerCertificate } from "../../security/server-certificate.ts";
import type { SigningRoot } from "../../system/certificates.ts";
import type { Clock } from "../../system/clock.ts";
import { machineAddresses } from "../addresses/machine.ts";
import { isLinkLocal } from "../addresses/notation.ts";
import type { Daemon } from "../daemon.ts";

/** Renewal also picks up the host's new addresses. */
const RENEW_MS = 3_600_000;
const LIFETIME_MS = 7 * 86_400_000;

type KeyPair = ReturnType<TokenAccess["keyPair"]>;

/** Connects token listeners to this node's manager. Their key exists only in memory. */
export function tokenAccess(daemon: Daemon, clock: Clock, names: readonly string[]): TokenAccess {
  let issued: { root: string; atMs: number; pair: KeyPair } | undefined;
  const checker = (): TokenChecker =>
    daemon.member?.manager?.tokens ??
    unavailable("This node is not a running manager: only managers accept tokens");
  const issue = async (root: SigningRoot): KeyPair => {
    const key = await keyPem(await generateKeys());
    const own = [daemon.host().hostname, daemon.status().nodeAddress, "localhost"];
    const certificate = await issueServerCertificate(clock, root, {
      key,
      organization: "Skein API",
      names: [...new Set([...own, ...names, ...hostAddresses()])].filter((name) => name !== ""),
      lifetimeMs: LIFETIME_MS,
    });
    // `skein` has only the root's digest, so the chain includes the root.
    return { key, cert: certificate + root.certificate };
  };
  return {
    checker,
    keyPair: async () => {
      // The manager opens its store after the listeners have started. That wait has its own limit.
      await daemon.ready(new AbortController().signal);
      const root =
        (await checker().root()) ?? unavailable('There is no token yet: run "skein token create"');
      const nowMs = clock.wallMs();
      if (issued?.root !== root.certificate || Math.abs(nowMs - issued.atMs) > RENEW_MS) {
        issued = { root: root.certificate, atMs: nowMs, pair: issue(root) };
        issued.pair.catch(() => (issued = undefined));
      }
      return issued.pair;
    },
  };
}

function hostAddresses(): readonly string[] {
  return machineAddresses().flatMap(({ address }) => (isLinkLocal(address) ? [] : address));
}

function unavailable(message: string): never {
  throw new OperationalError("unavailable", message);
}
