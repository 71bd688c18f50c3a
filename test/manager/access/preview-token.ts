import { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { hashOfSecret } from "../../../src/api/access/bearer.ts";
import type { TokenAccess } from "../../../src/api/access/token-access.ts";
import { TokenChecker } from "../../../src/manager/access/token-checker.ts";
import { formatToken, rootDigestOf } from "../../../src/model/access/api-token.ts";
import { TokensService } from "../../../src/wire/generated/services.ts";
import { TestCa } from "../../api/support/tls-files.ts";
import { InstantClock } from "../../cli/run-in-process.ts";
import type { SimCluster } from "../../simulator/cluster.ts";
import { reservePort } from "../../support/addresses.ts";

const SECRET = "a".repeat(64);

export interface TokenEntrance {
  readonly tokens: TokenAccess;
  readonly host: string;
  readonly token: string;
}

/** Creates a token for `shop-pr-*` in a simulated cluster, and what a real listener needs to accept it. */
export async function previewToken(cluster: SimCluster): Promise<TokenEntrance> {
  const request = {
    name: "previews",
    hash: hashOfSecret(SECRET),
    role: "deployer",
    stacks: ["shop-pr-*"],
    domain: "pr.example.org",
    lifetimeMs: 30 * 86_400_000,
  };
  await cluster.sim.finish(cluster.operator.call(TokensService.Create, request));
  using ca = await TestCa.create();
  const files = await ca.issue("server");
  const read = (path: string): string => readFileSync(path, "utf8");
  const pair = { key: read(files.key), cert: `${read(files.certificate)}\n${read(files.ca)}` };
  const rootDigest = rootDigestOf(new X509Certificate(read(files.ca)).fingerprint256);
  const checker = new TokenChecker({
    store: { view: (use) => cluster.view(use) },
    clock: new InstantClock(0),
    barrier: () => Promise.resolve(),
  });
  return {
    tokens: { checker: () => checker, keyPair: () => Promise.resolve(pair) },
    host: `tcp://127.0.0.1:${await reservePort()}`,
    token: formatToken({ name: request.name, rootDigest, secret: SECRET }),
  };
}
