import test from "ava";
import {
  makeOverlayChange,
  makeOverlayEndpoint,
  makeOverlayNetwork,
  makeOverlayService,
  type OverlayEndpoint,
} from "../../../src/model/generated/types.ts";
import { answerLimit, parseQuery } from "../../../src/worker/overlay/dns/dns-message.ts";
import {
  PreparedAnswers,
  type NameScope,
  type PreparedAnswer,
} from "../../../src/worker/overlay/dns/prepared-answers.ts";
import { OverlayPlan } from "../../../src/worker/overlay/overlay-plan.ts";
import { parseAnswer, queryFor } from "../../support/dns.ts";

const task = (number: number, serving = true): OverlayEndpoint =>
  makeOverlayEndpoint({
    networkId: "back",
    serviceId: "db",
    taskId: `db${number}`,
    taskName: `db.${number}`,
    nodeId: `n${number}`,
    nodeAddress: `192.0.2.${number}`,
    addresses: [`10.0.1.${number}/24`],
    serving,
  });

class Scene {
  readonly plan = new OverlayPlan("n0");
  readonly answers = new PreparedAnswers();

  constructor(tasks: number) {
    const networks = ["back", "shop_net"].map((id, at) =>
      makeOverlayNetwork({ id, name: id, vxlanId: at + 1, gateways: [`10.0.${at + 1}.250`] }),
    );
    const shop = { networkId: "shop_net", serviceId: "shop_db", name: "shop_db", aliases: ["db"] };
    const services = [
      makeOverlayService({ networkId: "back", serviceId: "db", name: "db" }),
      makeOverlayService({ ...shop, virtualAddresses: ["10.0.2.1/24"] }),
    ];
    const endpoints = Array.from({ length: tasks }, (_, at) => task(at + 1));
    this.plan.apply(makeOverlayChange({ complete: true, networks, services, endpoints }));
  }

  find(message = queryFor("db", 1), scope: Partial<NameScope> = {}): PreparedAnswer | undefined {
    return this.answers.find(
      this.plan.names,
      { networkIds: ["back"], ...scope },
      parseQuery(message)!,
    );
  }

  respond(message = queryFor("db", 1)): Uint8Array {
    const query = parseQuery(message)!;
    return this.find(message)!.respond(query, answerLimit(query));
  }
}

test("PreparedAnswers: reuses an answer until a task or the excluded nodes change", (t) => {
  const scene = new Scene(3);
  t.is(scene.find(), scene.find());
  scene.plan.apply(makeOverlayChange({ endpoints: [task(1, false)] }));
  t.deepEqual(scene.find()?.addresses, ["10.0.1.2", "10.0.1.3"]);
  scene.plan.exclude(new Set(["n2"]));
  t.deepEqual(scene.find()?.addresses, ["10.0.1.3"]);
});

test("PreparedAnswers: clients with other networks or another stack get their own answers", (t) => {
  const scene = new Scene(1);
  const find = (scope: NameScope): unknown => scene.find(undefined, scope)?.addresses;
  const networkIds = ["back", "shop_net"];
  t.deepEqual(find({ networkIds }), ["10.0.1.1"]);
  t.deepEqual(find({ networkIds, stack: "shop" }), ["10.0.2.1"]);
  t.deepEqual(find({ networkIds: ["shop_net"] }), ["10.0.2.1"]);
  t.is(find({ networkIds: [] }), undefined);
});

test("PreparedAnswers: addresses take turns, also between AAAA queries and between changes", (t) => {
  const scene = new Scene(2);
  for (const between of [
    () => scene.respond(queryFor("db", 28)),
    () => scene.plan.exclude(new Set()),
  ]) {
    const firsts = Array.from({ length: 12 }, () => {
      between();
      return parseAnswer(scene.respond()).addresses[0];
    });
    t.is(new Set(firsts).size, 2);
  }
});

test("PreparedAnswers: each response has its query's id, case, EDNS and size limit", (t) => {
  const scene = new Scene(40);
  const plain = scene.respond(queryFor("Db", 1, { id: 1 }));
  const large = scene.respond(queryFor("dB", 1, { id: 0xfffe, udpSize: 4096 }));
  t.like(parseAnswer(plain), { id: 1, edns: false, truncated: true });
  t.like(parseAnswer(large), { id: 0xfffe, edns: true, truncated: false });
  t.deepEqual(
    [plain, large].map((each) => new Set(parseAnswer(each).addresses).size),
    [30, 40],
  );
  t.deepEqual(
    [plain, large].map((each) => String.fromCharCode(...each.subarray(13, 15))),
    ["Db", "dB"],
  );
});

test("PreparedAnswers: a name is vacant without tasks, but not for a missing record type", (t) => {
  t.true(new Scene(0).find()?.isVacant);
  t.false(new Scene(1).find(queryFor("db", 28))?.isVacant);
});

test("PreparedAnswers: queries for many different ports use bounded memory", (t) => {
  const scene = new Scene(40);
  for (let port = 1; port <= 450; port++) scene.find(queryFor(`_${port}._tcp.db`, 33));
  t.true(scene.answers.size < 17_000);
});
