import test from "ava";
import { dependenciesOf } from "../../../src/manager/assignment/dependencies.ts";
import {
  ResourceType,
  makeResourceReference,
  makeTask,
  makeTaskSpec,
} from "../../../src/model/generated/types.ts";

test("dependenciesOf: includes the secrets and configs of resource references", (t) => {
  const resourceReferences = [
    makeResourceReference({ resourceId: "key", resourceType: ResourceType.SECRET }),
    makeResourceReference({ resourceId: "site", resourceType: ResourceType.CONFIG }),
    makeResourceReference({ resourceId: "other", resourceType: ResourceType.TASK }),
  ];

  t.deepEqual(dependenciesOf(makeTask({ spec: makeTaskSpec({ resourceReferences }) })), {
    secretIds: ["key"],
    configIds: ["site"],
  });
});
