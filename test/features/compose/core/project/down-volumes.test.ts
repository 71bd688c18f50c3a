import test from "ava";
import { VOLUMES_PATH } from "../../../../../src/features/volumes/cli/volume-client.ts";
import { skein, type Outcome } from "../../../../cli/run-in-process.ts";
import { web } from "./samples.ts";
import { runOptions } from "./support.ts";
import { volumesOfServices } from "../../../../../src/features/compose/core/up/deleted-volumes.ts";
import { makeProjectVolume } from "../../../../../src/model/generated/types.ts";

/** The volume is in use for the first `refusals` requests. */
function down(refusals: number): Promise<Outcome> {
  const files = { "compose.yaml": web("volumes: [data:/data]", "volumes: {data: }") };
  const lists = ["services", "tasks", "networks", "secrets", "configs", "nodes"];
  let requests = 0;
  return skein(["down", "-v"], {
    ...runOptions({ files }, "/shop"),
    routes: {
      ...Object.fromEntries(lists.map((kind) => [`GET /${kind}`, { json: [] }])),
      [`GET ${VOLUMES_PATH}`]: { json: [{ Name: "shop_data" }] },
      [`DELETE ${VOLUMES_PATH}/shop_data`]: () =>
        requests++ < refusals
          ? { status: 409, message: "h1: remove shop_data: volume is in use - [51ac]" }
          : { json: [] },
    },
  });
}

test("down -v: waits until the node has removed the container that used a volume", async (t) => {
  const { code, stderr } = await down(3);

  t.is(code, 0, stderr);
});

test("down -v: reports a volume that stays in use", async (t) => {
  const { code, stderr } = await down(Infinity);

  t.is(code, 1);
  t.regex(stderr, /volume is in use/);
});

const NEIGHBOURS = `services:
  web: {image: a, volumes: ["cache:/a", "outer:/b", "common:/c", "lent:/d", "named:/e"]}
  backup: {image: a, profiles: [ops], volumes: ["dumps:/a"]}
  admin: {image: a, profiles: [ops], volumes: ["common:/a"]}
volumes: {cache: , dumps: , common: , lent: , unused: , named: {name: pg}, outer: {external: true}}`;
const anonymous = (key: string): string => `shop_${key}.data.{{.Task.Slot}}`;
/** The volumes of each deployed service. */
const DEPLOYED = Object.entries({
  shop_web: [
    "shop_cache",
    "outer",
    "shop_common",
    "shop_lent",
    "pg",
    "shop_extra",
    anonymous("web"),
  ],
  shop_backup: ["shop_dumps", anonymous("backup")],
  shop_admin: ["shop_common"],
  shop_old: ["shop_olds", anonymous("old")],
});

/** Returns the volumes that `down -v` deletes. */
async function deletedBy(flags: readonly string[]): Promise<readonly string[]> {
  const VolumeOptions = { Labels: { "com.docker.stack.namespace": "shop" } };
  const services = DEPLOYED.map(([Name, sources]) => {
    const Mounts = sources.map((Source) => ({ Source, Target: "/data", VolumeOptions }));
    return {
      ID: Name,
      Spec: { Name, ...VolumeOptions, TaskTemplate: { ContainerSpec: { Mounts } } },
    };
  });
  const users = [...DEPLOYED, ["blog_web", ["shop_lent"]] as [string, string[]]];
  const idle = ["shop_unused", "shop2_cache", "shop_eu_cache", "shop_cache2", "shop_web.data2.1"];
  const volumes = [...new Set(users.flatMap(([, names]) => names)), ...idle].map((name) => ({
    Name: name.replace("{{.Task.Slot}}", "1"),
    Services: users.flatMap(([user, names]) => (names.includes(name) ? user : [])),
  }));
  const accepted = [
    ...["tasks", "networks", "secrets", "configs", "nodes"].map((kind) => `GET /${kind}`),
    ...services.map(({ ID }) => `DELETE /services/${ID}`),
    ...volumes.map(({ Name }) => `DELETE ${VOLUMES_PATH}/${Name}`),
  ];
  const { daemon } = await skein(["down", "-v", ...flags], {
    ...runOptions({ files: { "compose.yaml": NEIGHBOURS } }, "/shop"),
    routes: {
      ...Object.fromEntries(accepted.map((route) => [route, { json: [] }])),
      "GET /services": { json: services },
      [`GET ${VOLUMES_PATH}`]: { json: volumes },
    },
  });
  return daemon.calls.flatMap((call) => call.split(`DELETE ${VOLUMES_PATH}/`)[1] ?? []).sort();
}

const OF_WEB = ["shop_cache", "shop_web.data.1"];
const OF_PROFILE = ["shop_backup.data.1", "shop_common", "shop_dumps"];

for (const [flags, expected] of [
  [[], [...OF_WEB, "pg"]],
  [["--remove-orphans"], [...OF_WEB, "pg", "shop_old.data.1"]],
  [
    ["--profile", "ops"],
    [...OF_WEB, "pg", ...OF_PROFILE],
  ],
  [
    ["-p", "shop"],
    [...OF_WEB, ...OF_PROFILE, "shop_extra", "shop_old.data.1", "shop_olds"],
  ],
] as const) {
  test(`${["down -v", ...flags].join(" ")}: neighbouring volumes survive`, async (t) => {
    t.deepEqual(await deletedBy(flags), expected.toSorted());
  });
}

test("down -v SERVICE: after a down, the record supplies only its anonymous volumes", (t) => {
  const recorded = ["db", "web"].map((service) =>
    makeProjectVolume({ service, name: anonymous(service) }),
  );

  t.deepEqual([...volumesOfServices(["db"], [], recorded)], [anonymous("db")]);
});
