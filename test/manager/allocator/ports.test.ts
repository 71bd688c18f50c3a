import test from "ava";
import {
  PortCursor,
  allocatePorts,
  arePortsAllocated,
  portFor,
} from "../../../src/manager/allocator/ports.ts";
import {
  PortConfig_PublishMode,
  makeEndpointSpec,
  makePortConfig,
} from "../../../src/model/generated/types.ts";
import { ControlScene, serviceSpec } from "../control-api/control-scene.ts";

test("ports: a dynamic port skips a number that the same service requests later", (t) => {
  const dynamic = makePortConfig({ targetPort: 80 });
  const fixed = makePortConfig({ targetPort: 81, publishedPort: 30_000 });

  const ports = allocatePorts([dynamic, fixed], [], new PortCursor(), () => true);

  t.is(ports.ok && portFor(dynamic, ports.value).publishedPort, 30_001);
});

test("ports: a range of 15,000 is validated, indexed and compared in linear time", async (t) => {
  const publishMode = PortConfig_PublishMode.HOST;
  const ports = Array.from({ length: 15_000 }, (_, at) =>
    makePortConfig({ targetPort: at + 1, publishedPort: at + 1, publishMode }),
  );
  const spec = { endpoint: makeEndpointSpec({ ports }) };
  const scene = new ControlScene();
  const before = process.cpuUsage();

  await scene.create(serviceSpec("one", { spec }));
  await scene.update(await scene.create(serviceSpec("two", { spec })), {});
  t.true(arePortsAllocated(ports, ports.toReversed()));

  t.true(process.cpuUsage(before).user < 10e6);
});
