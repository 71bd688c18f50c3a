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
import { ControlService } from "../../src/wire/generated/services.ts";
import { Machine, until } from "./machines.ts";

// State directories written by commit 1659a7a, the first release: every later version opens them completely.
// `format-1` has a snapshot, log entries behind it and a task of the process engine; `format-1-locked` is the same
// release with autolock. Their certificates are valid until 2126, so that the tests do not expire.
const LOST_TASK = "btuai0ratzya9tdy0itqf4dj9";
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
  const [machine] = await Machine.boot(t, 1);
  await machine!.stop();
  execFileSync("tar", ["xzf", `test/fixtures/state/${archive}.tar.gz`, "-C", machine!.path]);
  t.is(journalHas(machine!, COMMAND), archive === "format-1");
  await machine!.start();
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

test.serial("state directory: all objects written by the first release are loaded", async (t) => {
  const machine = await bootFrom(t, "format-1");
  await until("it leads", () => machine.leads());
  t.is(machine.nodeId, "o6jsooejt8d7vxd5avdr68nh8");
  t.false(journalHas(machine, COMMAND), "the journal is encrypted");

  const services = await servicesOf(machine);
  t.deepEqual([...services.keys()].toSorted(), ["every", "pending", "works"]);
  t.like(services.get("pending"), {
    id: "v8vd8a74te9u7yc1j91wflxz2",
    spec: {
      replicated: { replicas: 3 },
      task: {
        container: {
          image: "nginx:1.27",
          env: ["A=1", "N=25"],
          secrets: [{ secretId: "8kkz2t13paw09zr7va5fscqz6", secretName: "password" }],
          configs: [{ configId: "acaed1vgkkmio0wv5627ccjyo", configName: "settings" }],
        },
        networks: [{ target: "1lm8zew397k1sugjjn71orute" }],
      },
      endpoint: { ports: [{ targetPort: 80, publishedPort: 8088 }] },
    },
  });
  t.like(services.get("works")?.spec?.annotations, { labels: { team: "core" } });
  t.like(await machine.node(machine.nodeId), { spec: { annotations: { labels: { rack: "7" } } } });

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
    (await tasks()).some(({ id, status }) => id !== LOST_TASK && status?.state === RUNNING),
  );
  await machine.control(ControlService.RemoveService, makeRemoveServiceRequest({ serviceId }));
  await until("its tasks are gone", async () => (await tasks()).length === 0);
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
