// Says where an image must have one of this machine's libraries.
import { basename } from "node:path";

/** Without this machine's cache of paths, the loader finds a library only in its default folders. */
export const loaderPath = (library: string): string =>
  /^\/(usr\/)?lib/.test(library) ? library : `/usr/lib/${basename(library)}`;
