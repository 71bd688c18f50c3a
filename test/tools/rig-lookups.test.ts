import test from "ava";
import { isPublicName } from "../e2e/rig/lookups.ts";

test("isPublicName: registries are public, but reserved names and those of services are not", (t) => {
  const open = ["registry-1.docker.io", "docker.io", "ghcr.io", "shop.example.org"];
  const reserved = ["rig.invalid", "outside.test", "shop.internal", "1.0.77.10.in-addr.arpa"];
  const services = ["web", "tasks.web", "web.shop_default", "web.1.x7k2"];

  t.deepEqual([...open, ...reserved, ...services].filter(isPublicName), open);
});
