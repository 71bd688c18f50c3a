import { rigTests } from "../rig/guard.ts";
import { surviveHosts } from "./shop.ts";

const rigTest = await rigTests();

rigTest("standby: a site with Postgres survives the loss of one host after another", (t) =>
  surviveHosts(t, 4),
);
