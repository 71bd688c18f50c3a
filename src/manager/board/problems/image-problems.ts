import type { BoardService, Problem } from "../../../model/board/messages.ts";
import type { Service } from "../../../model/generated/types.ts";
import { availabilityOf } from "../../../model/images/availability.ts";
import { imageKeyOf } from "../../../model/images/reference.ts";
import type { Situation } from "../situation.ts";

/** Reports a stored image that no node can pull, also while the service still runs. */
export function imageProblems(
  { tx, facts }: Situation,
  service: Service,
  row: BoardService,
): readonly Problem[] {
  const key = imageKeyOf(service.spec.task);
  const image = key === undefined ? undefined : facts.image(tx, key);
  if (!image) return [];
  const { isAvailable, sentence } = availabilityOf(image, (id) => tx.nodes.get(id));
  if (isAvailable) return [];
  return [
    {
      key: `image/${row.id}`,
      tone: "waiting",
      title: `The image of ${row.name} cannot be pulled`,
      detail: sentence,
      serviceId: row.id,
      command: "skein image ls",
    },
  ];
}
