import test from "ava";
import {
  memberOrder,
  type Member,
} from "../../../../../src/features/compose/core/up/member-order.ts";

function member(key: string, Env: string[] = [], more: Partial<Member> = {}): Member {
  const spec = { TaskTemplate: { ContainerSpec: { Image: "patroni:1", Env } } };
  return { key, spec, dependencies: new Map(), isHealthy: true, isChanged: true, ...more };
}

function waits(...members: readonly Member[]): string {
  return [...memberOrder(members)].map(([key, on]) => `${key}>${[...on.keys()].join()}`).join(" ");
}

test("memberOrder: each numbered series has its own order, without unchanged members", (t) => {
  const unchanged = member("pg2", [], { isChanged: false });

  t.is(
    waits(member("etcd1"), member("pg1"), member("etcd2"), unchanged, member("pg3")),
    "etcd2>etcd1 pg3>pg1",
  );
});

test("memberOrder: replicas of one primary belong together, but unrelated databases do not", (t) => {
  const follows = ["PRIMARY_HOST=main"];

  t.is(
    waits(member("east", follows), member("west", follows), member("main"), member("wiki")),
    "west>east main>west",
  );
});

test("memberOrder: an unhealthy member ends the order of only its database", (t) => {
  const broken = member("pg3", [], { isHealthy: false, isChanged: false });

  t.is(
    waits(member("pg1"), member("pg2"), broken, member("etcd1"), member("etcd2")),
    "etcd2>etcd1",
  );
});
