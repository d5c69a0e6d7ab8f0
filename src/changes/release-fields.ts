// Distinguishes the fields that `set image` and `scale` change from those that need an `apply`.

/** A version label or a checksum follows from the images. */
const releasePaths =
  /^spec\.replicas$|[cC]ontainers\[[^\]]+\]\.image$|metadata\.labels\["app\.kubernetes\.io\/version"\]$|metadata\.labels\.version$|\.annotations\["checksum\//;

export const isReleaseField = ({ path }: { readonly path: string }): boolean => releasePaths.test(path);
