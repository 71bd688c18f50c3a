import { rigTests } from "../rig/guard.ts";
import { PROGRAMS } from "./programs.ts";
import { surviveEachHost } from "./scene.ts";

const rigTest = await rigTests();

rigTest("clustered: RabbitMQ forms on three hosts, and keeps its writes while each is off", (t) =>
  surviveEachHost(t, PROGRAMS.rabbitmq),
);
