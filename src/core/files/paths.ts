// Compares the places of directories that need not exist yet.
import { existsSync, realpathSync, statSync } from "node:fs";
import { dirname, isAbsolute, relative, resolve, sep } from "node:path";

/** Resolves symbolic links in the part of the path that exists. */
export function resolveLinks(path: string): string {
  const absolute = resolve(path);
  const existing = nearestExisting(absolute);
  return resolve(realpathSync(existing), relative(existing, absolute));
}

export function nearestExisting(path: string): string {
  let existing = resolve(path);
  while (!existsSync(existing)) existing = dirname(existing);
  return existing;
}

/** A directory is inside itself. */
export function isInside(path: string, directory: string): boolean {
  const way = relative(resolveLinks(directory), resolveLinks(path));
  return way.split(sep)[0] !== ".." && !isAbsolute(way);
}

export function isSameFileSystem(a: string, b: string): boolean {
  return statSync(nearestExisting(a)).dev === statSync(nearestExisting(b)).dev;
}
