// Pixel sizes in this file mirror those in styles/.

export interface Area {
  readonly width: number;
  readonly height: number;
}

export interface Layout {
  /** A task is a row with its age, a named tile, or a square. */
  readonly density: "rows" | "tiles" | "squares";
  readonly columnPx: number;
  readonly squarePx: number;
}

export const PHONE_PX = 860;
const GAP_PX = 8;
const HEADING_PX = 44;
const SQUARE_SIZES = [22, 14, 9, 7];

/** Returns the space for the nodes. A phone gets a fixed height, because scrolling resizes its window. */
export function pictureArea(): Area {
  if (innerWidth <= PHONE_PX) return { width: innerWidth - 36, height: 844 };
  return { width: innerWidth - 448, height: innerHeight - 140 };
}

/** Chooses the largest tile that fits without scrolling. Takes the task count of each node, in order and by zone. */
export function chooseLayout(
  { width, height }: Area,
  counts: readonly number[],
  zones: readonly (readonly number[])[],
  nameLength: number,
): Layout {
  const most = Math.max(1, ...counts);
  const fits = (
    groups: typeof zones,
    columnPx: number,
    heightOf: (tasks: number) => number,
  ): boolean => {
    const columns = Math.max(1, Math.floor((width + GAP_PX) / (columnPx + GAP_PX)));
    let usedPx = (groups.length - 1) * HEADING_PX;
    for (const group of groups) {
      for (let at = 0; at < group.length; at += columns)
        usedPx += heightOf(Math.max(...group.slice(at, at + columns)));
    }
    return usedPx <= height;
  };
  const namePx = Math.min(nameLength, 16) * 7 + 4;
  if (counts.length <= 6 && fits([counts], 150, (tasks) => HEADING_PX + tasks * 30)) {
    return { density: "rows", columnPx: 150, squarePx: 0 };
  }
  const tilePx = Math.max(84, namePx);
  if (fits([counts], tilePx, (tasks) => HEADING_PX + tasks * 22))
    return { density: "tiles", columnPx: tilePx, squarePx: 0 };
  const across = (px: number): number =>
    Math.min(
      Math.max(Math.floor(Math.sqrt(most)), Math.floor(namePx / (px + 1))),
      Math.floor(width / (px + 1)),
    );
  const columnOf = (px: number): number => Math.max(namePx, across(px) * (px + 1));
  const squarePx =
    SQUARE_SIZES.find((px) =>
      fits(zones, columnOf(px), (tasks) => 26 + Math.ceil(tasks / across(px)) * (px + 1)),
    ) ?? 5;
  return { density: "squares", columnPx: columnOf(squarePx), squarePx };
}
