import { execFileSync } from "node:child_process";
import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import test, { type ExecutionContext } from "ava";
import {
  makeListConfigsRequest,
  makeListNetworksRequest,
  makeListSecretsRequest,
  makeListServicesRequest,
  makeRemoveServiceRequest,
  TaskState,
  type Network,
  type Secret,
  type Service,
} from "../../src/model/generated/types.ts";
import { StateDirectory } from "../../src/node/state/state-directory.ts";
import { realClock } from "../../src/system/real/clock.ts";
import { ControlService } from "../../src/wire/generated/services.ts";
import { TaskJournal } from "../../src/worker/agent/tasks/task-journal.ts";
import { restore } from "./state-backup/support.ts";
import { Machine, until } from "./machines.ts";

// State directories written by commit 1659a7a, the first release: every later version opens them completely.
// `format-1` has a snapshot, log entries behind it and a task of the process engine; `format-1-locked` is the same
// release with autolock. Their certificates are valid until 2126, so that the tests do not expire.
// `second-release` has the same objects, written by 9667c15, whose task journal is encrypted. That daemon also wrote the backup.
const FIRST = {
  serviceId: "v8vd8a74te9u7yc1j91wflxz2",
  secretId: "8kkz2t13paw09zr7va5fscqz6",
  configId: "acaed1vgkkmio0wv5627ccjyo",
  networkId: "1lm8zew397k1sugjjn71orute",
  lostTaskId: "btuai0ratzya9tdy0itqf4dj9",
};
const SECOND = {
  serviceId: "sa5x0zm6lj0bm38acf1g1buq3",
  secretId: "fht2k5kjqvxsf5yfevxto8hx6",
  configId: "s3t5287xn031opjc5aaeqgrsi",
  networkId: "mr31ztdqus0ehn45ft6tvhdb0",
  lostTaskId: "2l4ud8x7ksna38q4tdiobxpfx",
};
const RACK_LABEL = { spec: { annotations: { labels: { rack: "7" } } } };
const RUNNING = TaskState.RUNNING;
const UNLOCK_KEY = "SWMKEY-1-O0g6JlJ8K6sUMwJASN36yLtop4EiWlxyzKHLaCNFJf8";

/** Part of the lost task's spec. */
const COMMAND = "sleep";

/** Returns true if the agent's journal contains `text` unencrypted. */
function journalHas({ path }: Machine, text: string): boolean {
  const folder = join(path, "tasks");
  return readdirSync(folder).some((name) => readFileSync(join(folder, name)).includes(text));
}

/** A machine that starts with the files of an older release. */
async function bootFrom(t: ExecutionContext, archive: string): Promise<Machine> {
  const machine = await unpack(t, archive);
  await machine.start();
  return machine;
}

async function unpack(t: ExecutionContext, archive: string): Promise<Machine> {
  const [machine] = await Machine.boot(t, 1);
  await machine!.stop();
  execFileSync("tar", ["xzf", `test/fixtures/state/${archive}.tar.gz`, "-C", machine!.path]);
  t.is(journalHas(machine!, COMMAND), archive === "format-1");
  return machine!;
}

async function servicesOf(machine: Machine): Promise<ReadonlyMap<string, Service>> {
  const { services } = await machine.control(
    ControlService.ListServices,
    makeListServicesRequest(),
  );
  return new Map(services.map((service) => [service.spec?.annotations?.name ?? "", service]));
}

const nameOf = ({ spec }: Pick<Secret | Network, "spec">): string => spec?.annotations?.name ?? "";

async function checkObjects(
  t: ExecutionContext,
  machine: Machine,
  ids: typeof FIRST,
): Promise<void> {
  const services = await servicesOf(machine);
  t.deepEqual([...services.keys()].toSorted(), ["every", "pending", "works"]);
  t.like(services.get("pending"), {
    id: ids.serviceId,
    spec: {
      replicated: { replicas: 3 },
      task: {
        container: {
          image: "nginx:1.27",
          env: ["A=1", "N=25"],
          secrets: [{ secretId: ids.secretId, secretName: "password" }],
          configs: [{ configId: ids.configId, configName: "settings" }],
        },
        networks: [{ target: ids.networkId }],
      },
      endpoint: { ports: [{ targetPort: 80, publishedPort: 8088 }] },
    },
  });
  t.like(services.get("works")?.spec?.annotations, { labels: { team: "core" } });

  const { secrets } = await machine.control(ControlService.ListSecrets, makeListSecretsRequest());
  const { configs } = await machine.control(ControlService.ListConfigs, makeListConfigsRequest());
  const { networks } = await machine.control(
    ControlService.ListNetworks,
    makeListNetworksRequest(),
  );
  t.deepEqual(secrets.map(nameOf), ["password"]);
  t.is(new TextDecoder().decode(configs[0]?.spec?.data), "port=80\n");
  t.deepEqual(networks.map(nameOf).toSorted(), ["backend", "bridge", "host", "ingress"]);

  // The cluster still works: the task that died with its host is replaced.
  const serviceId = services.get("works")!.id;
  const tasks = async (): ReturnType<Machine["tasks"]> =>
    (await machine.tasks()).filter((task) => task.serviceId === serviceId);
  await until("the lost task is replaced", async () =>
    (await tasks()).some(({ id, status }) => id !== ids.lostTaskId && status?.state === RUNNING),
  );
  await machine.control(ControlService.RemoveService, makeRemoveServiceRequest({ serviceId }));
  await until("its tasks are gone", async () => (await tasks()).length === 0);
}

test.serial("state directory: all objects written by the first release are loaded", async (t) => {
  const machine = await bootFrom(t, "format-1");
  await until("it leads", () => machine.leads());
  t.is(machine.nodeId, "o6jsooejt8d7vxd5avdr68nh8");
  t.false(journalHas(machine, COMMAND), "the journal is encrypted");

  await checkObjects(t, machine, FIRST);
  t.like(await machine.node(machine.nodeId), RACK_LABEL);
});

test.serial(
  "state directory: a locked directory from the first release opens with its key",
  async (t) => {
    const machine = await bootFrom(t, "format-1-locked");
    t.is(machine.daemon.status().localState, "locked");
    t.true(await machine.daemon.unlock(UNLOCK_KEY, new AbortController().signal));
    await until("it leads", () => machine.leads());
    t.deepEqual([...(await servicesOf(machine)).keys()], ["pending"]);
  },
);

test.serial(
  "state directory: all objects and the task journal of 9667c15 are loaded",
  async (t) => {
    const machine = await unpack(t, "second-release");
    const directory = await StateDirectory.open(machine.path);
    const storage = await directory.openTasks();
    const tasks = await new TaskJournal(storage, realClock).readTasks();
    await storage.close();
    await directory.close();
    t.like(tasks, [{ id: SECOND.lostTaskId, spec: { container: { args: [COMMAND, "100000"] } } }]);

    await machine.start();
    await until("it leads", () => machine.leads());

    t.is(machine.nodeId, "bpdslthg0isbw6zv15us8x2cj");
    await checkObjects(t, machine, SECOND);
    t.like(await machine.node(machine.nodeId), RACK_LABEL);
  },
);

test.serial("backup: all objects written by 9667c15 are restored", async (t) => {
  const [machine] = await Machine.boot(t, 1);

  await restore(machine!, readFileSync("test/fixtures/state/second-release.backup"));

  await checkObjects(t, machine!, SECOND);
});
