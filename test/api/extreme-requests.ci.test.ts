import test from "ava";
import { ApiScene } from "./support/api-scene.ts";

const listOf = <T>(length: number, item: (at: number) => T): readonly T[] =>
  Array.from({ length }, (_, at) => item(at));

function service(container: object, task: object = {}, Replicas = 0, Name = "web"): object {
  const TaskTemplate = { ContainerSpec: { Image: "busybox", ...container }, ...task };
  return { Name, TaskTemplate, Mode: { Replicated: { Replicas } } };
}

const PREFERENCE = { Spread: { SpreadDescriptor: "node.labels.zone" } };
const LIMITS: readonly (readonly [string, number, string, (count: number) => object])[] = [
  [
    "Placement.Preferences",
    64,
    "services",
    (count) => service({}, { Placement: { Preferences: listOf(count, () => PREFERENCE) } }),
  ],
  [
    "Placement.Constraints",
    1_000,
    "services",
    (count) => service({}, { Placement: { Constraints: listOf(count, (at) => `node.id!=${at}`) } }),
  ],
  [
    "keys",
    20_000,
    "services",
    (count) => service({ Labels: Object.fromEntries(listOf(count, (at) => [`k${at}`, ""])) }),
  ],
  [
    "IPAM.Config",
    64,
    "networks",
    (count) => ({
      Name: "wide",
      Driver: "overlay",
      IPAM: { Config: listOf(count, (at) => ({ Subnet: `10.99.${at}.0/24` })) },
    }),
  ],
];

for (const [field, max, kind, bodyOf] of LIMITS) {
  test(`limits: ${max} ${field} are accepted, and one more is rejected`, async (t) => {
    await using scene = await ApiScene.managing();
    const { status, text } = await scene.post(`/${kind}/create`, bodyOf(max + 1));
    t.is(status, 400);
    t.true(text.includes(field) && text.includes(String(max)), text);
    t.is((await scene.post(`/${kind}/create`, bodyOf(max))).status, 201);
  });
}

test("limits: a template with 50,000 actions is rejected before it is fully parsed", async (t) => {
  await using scene = await ApiScene.managing();
  const Hostname = `${"{{1}}".repeat(50_000)}{{unclosed`;
  t.regex((await scene.post("/services/create", service({ Hostname }))).text, /too expensive/);
});

test("limits: a name server with 400,000 zone separators is rejected", async (t) => {
  await using scene = await ApiScene.managing();
  for (const address of [`${"%".repeat(400_000)}\n`, `fe80::1${"%".repeat(400_000)}`]) {
    const body = service({ DNSConfig: { Nameservers: [address] } });
    t.is((await scene.post("/services/create", body)).status, 400);
  }
});

test("limits: a task filter with 5,000 values is looked up in small batches", async (t) => {
  await using scene = await ApiScene.managing();
  let calls = 0;
  scene.node.beforeControl = async () => {
    calls++;
  };
  const filters = JSON.stringify({ service: listOf(5_000, (at) => `missing-${at}`) });

  t.is((await scene.get(`/tasks?filters=${encodeURIComponent(filters)}`)).status, 404);
  t.true(calls < 100);
});
