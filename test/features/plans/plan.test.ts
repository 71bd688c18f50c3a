import test from "ava";
import { ApiScene } from "../../api/support/api-scene.ts";

const SPEC = { Name: "web", TaskTemplate: { ContainerSpec: { Image: "app" } } };

test("plan: a change that names no object, or would be ignored, is refused", async (t) => {
  await using scene = await ApiScene.managing();
  await scene.post("/services/create", SPEC);

  for (const [changes, message] of [
    [{ Services: [{ Action: "rollback" }] }, "Services: ID is required, except for create"],
    [{ Nodes: [{}] }, "Nodes: ID is required"],
    [
      { Stack: { Services: [SPEC] } },
      "Stack.Services: list them under Services, each with an Action",
    ],
  ] as const) {
    const { status, json } = await scene.post("/swarm/plan", changes);
    t.deepEqual([status, json()], [400, { message }]);
  }
});

test("plan: notes the warnings of the real request", async (t) => {
  await using scene = await ApiScene.managing();
  const Spec = { ...SPEC, Labels: { "skein.route": "shop.example.org:80" } };

  const { text } = await scene.post("/swarm/plan", { Services: [{ Action: "create", Spec }] });

  t.regex(text, /"Notes":\["WARNING: service web: its routes do not work/);
});

test("plan: a published service on a new network gets addresses and no warning", async (t) => {
  await using scene = await ApiScene.managing();
  const TaskTemplate = { ...SPEC.TaskTemplate, Networks: [{ Target: "shop" }] };
  const Spec = { ...SPEC, TaskTemplate, EndpointSpec: { Ports: [{ TargetPort: 80 }] } };

  const { text } = await scene.post("/swarm/plan", {
    Stack: { Networks: [{ Name: "shop", Driver: "overlay" }] },
    Services: [{ Action: "create", Spec }],
  });

  t.like(JSON.parse(text), { Tasks: [{ Name: "web.1" }] });
  t.notRegex(text, /subnet|WARNING/);
});
