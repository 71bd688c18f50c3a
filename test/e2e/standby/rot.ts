/** Writes the file `cold`, which `rotScript` finds by its text. */
export const COLD_FILE = "yes COLD-ROW | head -c 1000000 >cold; sync cold";

/** Returns a script that changes a few bytes of that file in a pool's image. */
export function rotScript(image: string): string {
  return `python3 - ${image} <<'END'
import mmap, os, sys
fd = os.open(sys.argv[1], os.O_RDWR)
os.posix_fadvise(fd, 0, 0, os.POSIX_FADV_DONTNEED)
image, rows = mmap.mmap(fd, 0), b"COLD-ROW\\n" * 400
at = image.find(rows)
while at >= 0:
    os.pwrite(fd, b"X", at)
    at = image.find(rows, at + 500000)
os.fsync(fd)
END`;
}
