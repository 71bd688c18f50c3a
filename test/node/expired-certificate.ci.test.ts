import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test, { type ExecutionContext } from "ava";
import {
  NodeSpec_Availability,
  makeAnnotations,
  makeContainerSpec,
  makeCreateServiceRequest,
  makeEncryptionConfig,
  makeGetUnlockKeyRequest,
  makeServiceSpec,
  makeTaskSpec,
} from "../../src/model/generated/types.ts";
import { Daemon } from "../../src/node/daemon.ts";
import { StateDirectory } from "../../src/node/state/state-directory.ts";
import { x509Certificates } from "../../src/security/certificates.ts";
import { expiryOf } from "../../src/security/inspect.ts";
import type { Clock } from "../../src/system/clock.ts";
import { realClock } from "../../src/system/real/clock.ts";
import { realEntropy } from "../../src/system/real/entropy.ts";
import { realLog } from "../../src/system/real/log.ts";
import { formatUnlockKey } from "../../src/system/unlock-key.ts";
import { CAService, ControlService } from "../../src/wire/generated/services.ts";
import { address, call, init, start, untilResponse, untilSwarm, type Skeind } from "./skeind.ts";

// Real daemons on the disk of a manager that was off for longer than its certificate is valid.

const DAY_MS = 86_400_000;
const never = new AbortController().signal;

/** Creates the state directory of a manager that last ran 91 days ago, with a service "web". */
async function oldDirectory(
  t: ExecutionContext,
  autolock = false,
): Promise<{ readonly path: string; readonly unlockKey: string }> {
  const path = mkdtempSync(join(tmpdir(), "skein-expired-"));
  t.teardown(() => rmSync(path, { recursive: true, force: true }));
  const clock: Clock = { ...realClock, wallMs: () => realClock.wallMs() - 91 * DAY_MS };
  const directory = await StateDirectory.open(path);
  const daemon = new Daemon({
    options: {
      stateDirectory: path,
      hosts: [],
      engine: "process",
      dockerSocket: "",
      labels: {},
      hostname: "old",
      logLevel: "silent",
      memoryDirectory: `${path}/memory`,
      raft: { tickMs: 50, heartbeatTicks: 1, electionTicks: 5 },
    },
    directory,
    clock,
    entropy: realEntropy,
    engineKind: "process",
    environment: {},
    log: realLog({ level: "silent" }),
    certificates: x509Certificates(clock),
  });
  const request = {
    listenAddress: address,
    advertiseAddress: address,
    availability: NodeSpec_Availability.ACTIVE,
    spec: {
      ...daemon.defaultClusterSpec,
      encryptionConfig: makeEncryptionConfig({ autoLockManagers: autolock }),
    },
    defaultAddressPool: [],
    subnetSize: 24,
    dataPathPort: 4789,
    forceNewCluster: false,
  };
  await daemon.init(request, never);
  const spec = makeServiceSpec({
    annotations: makeAnnotations({ name: "web" }),
    task: makeTaskSpec({ container: makeContainerSpec({ image: "true" }) }),
    replicated: { replicas: 0 },
  });
  const create = makeCreateServiceRequest({ spec });
  await daemon.control().unary(ControlService.CreateService, create, { signal: never });
  const vault = join(path, "certificates", "vault.json");
  while (autolock && !(existsSync(vault) && readFileSync(vault, "utf8").includes("sealed"))) {
    await realClock.sleep(20, never);
  }
  const { unlockKey } = await daemon
    .control()
    .unary(CAService.GetUnlockKey, makeGetUnlockKeyRequest(), { signal: never });
  await daemon.stop();
  await directory.close();
  return { path, unlockKey: autolock ? formatUnlockKey(unlockKey) : "" };
}

const expiryIn = (path: string): number =>
  expiryOf(readFileSync(join(path, "certificates", "node.pem"), "utf8"));

async function startExpired(t: ExecutionContext, path: string): Promise<Skeind> {
  t.true(expiryIn(path) < Date.now());
  const skeind = start(t, path);
  const swarm = await untilSwarm(skeind, ({ LocalNodeState }) => LocalNodeState === "error");
  t.regex(swarm.Error, /^Certificate refused: it expired on /);
  t.not(swarm.NodeID, "");
  const services = await call(skeind, "GET", "/services");
  t.is(services?.status, 503);
  t.regex(JSON.stringify(services?.body), /not a swarm manager\. .*it expired on /);
  return skeind;
}

test.serial("expired certificate: a manager starts in state error, and can leave", async (t) => {
  const { path } = await oldDirectory(t);
  const skeind = await startExpired(t, path);

  const refused = await call(skeind, "POST", "/swarm/init", { ListenAddr: address });
  t.is(refused?.status, 503);
  t.is((await call(skeind, "POST", "/swarm/leave"))?.status, 200);
  await untilSwarm(skeind, ({ LocalNodeState }) => LocalNodeState === "inactive");
  await init(skeind);
  skeind.process.kill("SIGTERM");
  t.is(await skeind.exitCode, 0);
});

async function forceNewCluster(t: ExecutionContext, skeind: Skeind): Promise<void> {
  const forced = await call(skeind, "POST", "/swarm/init", {
    ListenAddr: address,
    AdvertiseAddr: address,
    ForceNewCluster: true,
  });
  t.is(forced?.status, 200, JSON.stringify(forced));
  const { body } = await untilResponse(skeind, "/services", ({ status }) => status === 200);
  t.deepEqual(
    (body as { Spec: { Name: string } }[]).map(({ Spec }) => Spec.Name),
    ["web"],
  );
}

test.serial("expired certificate: a locked manager can force a new cluster too", async (t) => {
  const { path, unlockKey: UnlockKey } = await oldDirectory(t, true);
  const skeind = start(t, path);
  await untilSwarm(skeind, ({ LocalNodeState }) => LocalNodeState === "locked");
  const unlocked = await call(skeind, "POST", "/swarm/unlock", { UnlockKey });
  t.regex(JSON.stringify(unlocked?.body), /it expired on /);
  await untilSwarm(skeind, ({ LocalNodeState }) => LocalNodeState === "error");
  await forceNewCluster(t, skeind);
});

test.serial("expired certificate: a manager can force a new cluster", async (t) => {
  const { path } = await oldDirectory(t);
  const skeind = await startExpired(t, path);
  await forceNewCluster(t, skeind);
  // The new cluster issues a certificate, and with that the node starts as usual.
  while (expiryIn(path) < Date.now()) await realClock.sleep(50, never);
  skeind.process.kill("SIGTERM");
  t.is(await skeind.exitCode, 0);
  const copy = `${path}-copy`;
  t.teardown(() => rmSync(copy, { recursive: true, force: true }));
  cpSync(path, copy, { recursive: true });
  const restarted = start(t, copy);
  await untilResponse(restarted, "/services", ({ status }) => status === 200);
});
