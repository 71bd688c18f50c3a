import { OneOffLeaseCodec } from "../../../wire/generated/codecs.ts";
import { ResourceKind } from "../resources.ts";

/** By service id. */
export const ONE_OFF_LEASES = new ResourceKind("skein.v1.OneOffLease", OneOffLeaseCodec);
