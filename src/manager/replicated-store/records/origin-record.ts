import { ClusterOriginCodec } from "../../../wire/generated/codecs.ts";
import { ResourceKind } from "../resources.ts";

/** One record, under "". Absent if Docker or a release before 0.5.0 created the cluster. */
export const ORIGIN = new ResourceKind("skein.v1.ClusterOrigin", ClusterOriginCodec);
