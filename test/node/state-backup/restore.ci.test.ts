import { createReadStream, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import test from "ava";
import { FEATURES_IN_USE } from "../../../src/manager/replicated-store/features-in-use.ts";
import {
  NodeRole,
  NodeSpec_Availability,
  NodeStatus_State,
  makeAnnotations,
  makeCreateSecretRequest,
  makeGetUnlockKeyRequest,
  makeSecretSpec,
} from "../../../src/model/generated/types.ts";
import { isPortOfManager } from "../../../src/node/state-backup/adoption.ts";
import { readBackup } from "../../../src/node/state-backup/read-backup.ts";
import { SALT_BYTES, sealRecords } from "../../../src/security/backup/records.ts";
import { formatUnlockKey } from "../../../src/system/unlock-key.ts";
import { CAService, ControlService } from "../../../src/wire/generated/services.ts";
import { testStore } from "../../manager/support/test-store.ts";
import { reservePort } from "../../support/addresses.ts";
import { Machine, never, until } from "../machines.ts";
import { backUp, passphrase, restore } from "./support.ts";

type Machines = [Machine, Machine, Machine, Machine];

async function createSecret(machine: Machine, name: string): Promise<void> {
  const spec = makeSecretSpec({ annotations: makeAnnotations({ name }), data: Buffer.from(name) });
  await machine.control(ControlService.CreateSecret, makeCreateSecretRequest({ spec }));
}

async function secretsIn(file: AsyncIterable<Uint8Array>): Promise<readonly string[]> {
  const { store } = await readBackup(file, passphrase);
  return store.secrets.map(({ spec }) => new TextDecoder().decode(spec?.data));
}

function untilConnected(manager: Machine, node: Machine): Promise<void> {
  return until(`${node.name} is connected to ${manager.name}`, async () => {
    const status = (await manager.node(node.nodeId))?.status;
    return status?.state === NodeStatus_State.READY && status.message === "";
  });
}

/** Managers see every loopback peer as 127.0.0.1, and call it on their own port. */
function onPort(
  address: string,
  port: number,
): { listenAddress: string; advertiseAddress: string } {
  const moved = address.replace(/\d+$/, String(port));
  return { listenAddress: moved, advertiseAddress: moved };
}

test.serial(
  "backup: a follower's file has exactly the writes acknowledged before it began",
  async (t) => {
    const [leader, follower] = (await Machine.boot(t, 2)) as Machines;
    await leader.init();
    await follower.join(leader, "manager");
    await createSecret(leader, "before");
    const file = await follower.daemon.backup({ passphrase, allowStale: false }, never);
    await createSecret(follower, "after");
    t.deepEqual(await secretsIn(file), ["before"]);

    await leader.stop();
    await t.throwsAsync(
      follower.daemon.backup({ passphrase, allowStale: false }, AbortSignal.timeout(200)),
      { message: /--stale/ },
    );
    t.true((await secretsIn(Readable.from([await backUp(follower, true)]))).includes("before"));
  },
);

test.serial(
  "restore: a copy keeps secrets, tokens and autolock, beside the running original",
  async (t) => {
    const [original, copy, joiner] = (await Machine.boot(t, 3)) as Machines;
    await original.init({
      spec: { ...original.daemon.defaultClusterSpec, encryptionConfig: { autoLockManagers: true } },
    });
    await createSecret(original, "password");
    const file = await backUp(original);
    await t.throwsAsync(restore(copy, file, { adopt: true }), { message: /is still running at/ });
    await t.throwsAsync(restore(copy, file, { listenAddress: original.address }), {
      message: /in use/,
    });
    t.is(copy.daemon.status().localState, "inactive");

    await restore(copy, file);
    t.notRegex(readFileSync(join(copy.path, "certificates/node.pem"), "utf8"), /BEGIN PRIVATE KEY/);
    await copy.stop();
    await copy.start();
    const { unlockKey } = await original.control(CAService.GetUnlockKey, makeGetUnlockKeyRequest());
    t.true(await copy.daemon.unlock(formatUnlockKey(unlockKey), never));
    await until("the copy has a leader", () => copy.leads());
    await joiner.joinWith(copy, (await original.tokens()).manager);

    t.deepEqual(await secretsIn(Readable.from([await backUp(joiner)])), ["password"]);
    t.is((await copy.nodes()).length, 2);
    t.not((await copy.cluster()).id, (await original.cluster()).id);
    t.true(await original.leads());
  },
);

test.serial(
  "restore --adopt: a second restore outranks the first, and an old manager returns as a worker",
  async (t) => {
    t.timeout(180_000);
    const [old, worker, first, second] = (await Machine.boot(t, 4)) as Machines;
    const port = await reservePort();
    await old.init();
    await worker.daemon.join(
      {
        ...onPort("127.0.0.1:0", port),
        availability: NodeSpec_Availability.ACTIVE,
        remoteAddresses: [old.address],
        joinToken: (await old.tokens()).worker,
      },
      never,
    );
    await untilConnected(old, worker);
    const file = await backUp(old);

    for (const [lost, next] of [
      [old, first],
      [first, second],
    ] as const) {
      await lost.stop();
      const { Workers } = await restore(next, file, { adopt: true, ...onPort(next.address, port) });
      t.like(Workers, [{ Hostname: worker.name, State: "adopted" }]);
      await untilConnected(next, worker);
    }

    await old.start();
    await untilConnected(second, old);
    t.false(old.daemon.status().controlAvailable);
    t.is((await second.node(old.nodeId))?.role, NodeRole.WORKER);
  },
);

test.serial(
  "rejoin: a worker that missed the restore connects, and the backup's root rotation completes",
  async (t) => {
    t.timeout(180_000);
    const [old, worker, next] = (await Machine.boot(t, 3)) as Machines;
    await old.init();
    await worker.join(old, "worker");
    await untilConnected(old, worker);
    await worker.stop();
    await old.updateCluster(({ caConfig }) => ({ caConfig: { ...caConfig!, forceRotate: 1 } }));
    const newRoot = (await old.cluster()).rootCa!.rootRotation!.caCert;
    const file = await backUp(old);
    await old.stop();

    const addresses = onPort(next.address, await reservePort());
    const { Workers, Addr } = await restore(next, file, { adopt: true, ...addresses });
    t.like(Workers, [{ State: "unreachable" }]);
    await worker.start();
    await until("the agent has started", async () => {
      worker.daemon.rejoin(Addr);
      return true;
    });
    await untilConnected(next, worker);
    await next.removeNode(old.lastNodeId, { force: false });
    await until("the rotation is complete", async () =>
      Buffer.from(newRoot).equals((await next.cluster()).rootCa!.caCert),
    );
  },
);

test("adoption: a worker does not take the port of a manager on its own machine", async (t) => {
  const port = await reservePort();
  t.true(await isPortOfManager(`0.0.0.0:${port}`, [`127.0.0.1:${port}`]));
  t.false(await isPortOfManager(`0.0.0.0:${port + 1}`, [`127.0.0.1:${port}`]));
  t.false(await isPortOfManager(`127.0.0.2:${port}`, [`127.0.0.1:${port}`]));
});

test.serial("restore: a backup that uses a feature of a newer release is refused", async (t) => {
  const released = createReadStream("test/fixtures/state/second-release.backup");
  const { manifest, cluster } = await readBackup(released, passphrase);
  const { store } = testStore();
  await store.update((tx) => {
    tx.create("cluster", cluster);
    FEATURES_IN_USE.put(tx, "cluster", { labels: ["io.skein.newer"] });
  });
  const snapshot = store.snapshot({ members: [], removed: [] });
  const records = [Buffer.from(JSON.stringify(manifest)), ...snapshot];
  const file = await buffer(sealRecords(records, passphrase, new Uint8Array(SALT_BYTES)));
  const [machine] = (await Machine.boot(t, 1)) as Machines;
  const files = (): readonly unknown[] => readdirSync(machine.path, { recursive: true });
  const before = files();

  await t.throwsAsync(restore(machine, file), {
    message: /newer release \(io\.skein\.newer\): upgrade skeind/,
  });

  t.is(machine.daemon.status().localState, "inactive");
  t.deepEqual(files(), before);
});
