import test from "ava";
import { backupProblems } from "../../../src/manager/board/problems/backup-problems.ts";
import type { Situation } from "../../../src/manager/board/situation.ts";
import {
  makeBackupRecord,
  makeCreateServiceRequest,
  makeRemoveVolumeCopiesRequest,
  type ServiceSpec,
} from "../../../src/model/generated/types.ts";
import {
  STACK_LABEL,
  serviceKeyOf,
  serviceNameOf,
} from "../../../src/model/labels/stack-labels.ts";
import { ControlService, VolumesService } from "../../../src/wire/generated/services.ts";
import { SimRepositories } from "../../simulator/repositories.ts";
import { mounting, withDirectory, type MountingOptions } from "../../support/volumes.ts";
import { SharedCluster } from "./shared-cluster.ts";

function idle(
  name: string,
  sources: readonly string[],
  options: MountingOptions = {},
): ServiceSpec {
  return mounting(name, sources, {
    replicas: 0,
    ...options,
    labels: { [STACK_LABEL]: "shop", ...options.labels },
  });
}

function create(shop: SharedCluster, spec: ServiceSpec, role: "admin" | "deployer" = "deployer") {
  return shop.call(role, ControlService.CreateService, makeCreateServiceRequest({ spec }));
}

const times = (length: number, text: (at: number) => string): string[] =>
  Array.from({ length }, (_, at) => text(at));

test.serial("a node's report: chooses no path on another node", async (t) => {
  await using shop = await SharedCluster.up();
  const { scene } = shop;
  scene.volumesOn("w1").setPath("/etc/app.d", "the worker's files");
  await scene.addCopy("shop_data", "w1");
  scene.volumesOn("w1").change("shop_data", { directory: { path: "/etc/app.d", exists: true } });
  await scene.create("shop_web", ["shop_data"]);

  t.is(await scene.move("shop_data", "w2"), "");

  t.deepEqual([...scene.volumesOn("w2").paths], []);
});

test.serial("a deployer: cannot group, mount or remove the data of others", async (t) => {
  await using shop = await SharedCluster.up();
  const { scene } = shop;
  await scene.labelNode("w1", { "skein.path.shop_files": "/srv/files" });
  const grouped = (...names: string[]) => ({
    labels: { "skein.volumes.group": JSON.stringify({ names }) },
  });

  await create(shop, idle("shop_a", ["shop_data"], grouped("shop_data", "shop_logs")));

  const message = /bank_db must begin with shop_|shop_files is (a directory|not a volume)/;
  await t.throwsAsync(
    create(shop, idle("shop_b", ["shop_data"], grouped("shop_data", "bank_db"))),
    { message },
  );
  await t.throwsAsync(create(shop, idle("shop_c", ["shop_files"])), { message });
  const removal = makeRemoveVolumeCopiesRequest({ name: "shop_files" });
  await t.throwsAsync(shop.call("deployer", VolumesService.Remove, removal), { message });
});

test.serial(
  "a deployer's backup labels: do not apply to shared volumes and directories",
  async (t) => {
    await using shop = await SharedCluster.up();
    const { scene, cluster } = shop;
    await scene.setClusterLabels({ "skein.share.shop": "volume:bank_db", "skein.volumes": "home" });
    const labels = { "skein.backup.command": "false" };
    await create(shop, idle("shop_a", ["bank_db", "shop_files"], { labels }));
    await scene.create("bank", ["bank_db"]);
    scene.volumesOn("w1").setPath("/srv/files", "files");
    await scene.labelNode("w1", { "skein.path.shop_files": "/srv/files" });
    await scene.do(() =>
      cluster.operator.declare(withDirectory(mounting("files", []), "shop_files", "/srv/files")),
    );
    await shop.must("admin", "backups enable /store --schedule off");

    t.regex(await shop.must("admin", "backups run"), /bank_db: saved/);
  },
);

test.serial(
  "a stack's many long mounts: neither stop the backups nor hide another's omission",
  async (t) => {
    await using shop = await SharedCluster.up();
    for (const name of times(3, (at) => `shop_${at}`)) {
      const spec = idle(
        name,
        times(250, () => ""),
      );
      const mounts = spec.task.container!.mounts.map((each) => ({
        ...each,
        target: each.target + "/d".repeat(300),
      }));
      await create(shop, {
        ...spec,
        task: { ...spec.task, container: { ...spec.task.container!, mounts } },
      });
    }
    await shop.scene.create("zoo", ["zoo_db"], {
      labels: { "skein.backup": "off", [STACK_LABEL]: "zoo" },
    });
    await shop.must("admin", "backups enable /store --schedule off");

    const text = await shop.must("admin", "backups run");

    t.regex(text, /\(others\) is not covered: only 500.*\nzoo_db is not covered/s);
    for (const [sources, message] of [
      [times(251, (at) => `shop_${at}`), /Mounts: a service can have 250, not 251/],
      [[`shop_${"d".repeat(255)}`], /Mounts.Source: .* 255 characters/],
    ] as const)
      await t.throwsAsync(create(shop, idle("shop_big", sources)), { message });
  },
);

test.serial("a deployer: cannot multiply volumes by replicas", async (t) => {
  await using shop = await SharedCluster.up();
  const sources = times(250, (at) => `shop_${at}-{{.Task.Slot}}`);

  await t.throwsAsync(create(shop, idle("shop_a", sources, { replicas: 500 })), {
    message: /can be 2000, not 125000/,
  });
});

test.serial("a node's oversized reply: fails only its own volume", async (t) => {
  await using shop = await SharedCluster.up();
  for (const name of ["aa", "bb"]) await shop.scene.create(name, [name]);
  SimRepositories.on(shop.cluster.network).tagsOf = (url) =>
    url.endsWith("/aa") ? ["x".repeat(2 << 20)] : [];
  await shop.must("admin", "backups enable /store --schedule off");

  const { text } = await shop.run("admin", "backups run");

  t.regex(text, /bb: saved.*\(state\): saved.*aa: failed: .*exceed 32768 bytes/s);
});

test.serial("deployers: leave routes and their protection to admins", async (t) => {
  await using shop = await SharedCluster.up();
  const routed = (name: string, count: number, more = {}): ServiceSpec =>
    idle(name, [], {
      labels: {
        "skein.route": times(count, (at) => `${at}.${name.slice(5)}.invalid`).join(),
        ...more,
      },
    });
  const allow = { "skein.route.allow": times(45, (at) => `192.0.2.${at}`).join() };

  await t.throwsAsync(create(shop, routed("shop_a", 20, allow)), {
    message: /900 users and allowed addresses/,
  });
  for (const name of times(10, (at) => `shop_${at}`)) await create(shop, routed(name, 20));

  await t.throwsAsync(create(shop, routed("shop_b", 1)), {
    message: /those beyond 200 need an admin/,
  });
  await t.notThrowsAsync(create(shop, routed("shop_b", 20, allow), "admin"));
});

test("serviceKeyOf: ignores a label outside Compose's alphabet", (t) => {
  const key = `${"a".repeat(60)}\nAll services are ready.`;

  t.regex(
    serviceKeyOf("shop", serviceNameOf("shop", key), { "app.skein-compose.service": key }),
    /^a+-\w+$/,
  );
});

test("backupProblems: a command's output is not in the text for the webhook", (t) => {
  const error =
    "h1: the backup command of volume db failed: exit status 1 postgres://anna:hunter2@db";
  const facts = {
    writerPause: () => undefined,
    backups: () => [makeBackupRecord({ name: "db", error })],
    volumes: () => ({ homes: new Map() }),
  };
  const situation = { facts, tx: { nodes: new Map() } } as unknown as Situation;

  const [{ output, ...posted }] = backupProblems(situation) as [
    ReturnType<typeof backupProblems>[number],
  ];

  t.notRegex(JSON.stringify(posted), /hunter2/);
  t.deepEqual(output, ["exit status 1 postgres://anna:hunter2@db"]);
});
