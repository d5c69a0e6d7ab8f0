// Packs and unpacks an evidence bundle's ZIP file.
// A file that programs could read in different ways is refused, so an auditor sees what the verifier saw.
import { Uint8ArrayReader, Uint8ArrayWriter, ZipReader, ZipWriter } from "@zip.js/zip.js";

export type BundleFiles = ReadonlyMap<string, Buffer>;

/** The maximum unpacked size. The library stops at a file that is larger than it declares. */
const maxBytes = 2 ** 30;

/** Matches the files that macOS adds when it packs a folder. */
const macOsFiles = /^__MACOSX\/(.*\/)?\._[^/]*$|(^|\/)\.DS_Store$/;

export async function buildZip(files: BundleFiles): Promise<Buffer> {
  const writer = new ZipWriter(new Uint8ArrayWriter(), { useWebWorkers: false });
  for (const [name, data] of files) await writer.add(name, new Uint8ArrayReader(new Uint8Array(data)));
  return Buffer.from(await writer.close());
}

/** Returns null if the ZIP file is damaged, ambiguous or too large. The files may all be in one folder. */
export async function unzip(zip: Buffer): Promise<BundleFiles | null> {
  const reader = new ZipReader(new Uint8ArrayReader(new Uint8Array(zip)), {
    useWebWorkers: false,
    strictness: "strict",
  });
  try {
    const entries = (await reader.getEntries()).flatMap((entry) =>
      entry.directory || macOsFiles.test(entry.filename) ? [] : [entry],
    );
    if (entries.reduce((sum, entry) => sum + entry.uncompressedSize, 0) > maxBytes) return null;
    const folder = entries[0]?.filename.replace(/[^/]*$/, "") ?? "";
    const skipped = entries.every(({ filename }) => filename.startsWith(folder)) ? folder.length : 0;
    const files = new Map<string, Buffer>();
    for (const entry of entries) files.set(entry.filename.slice(skipped), Buffer.from(await entry.arrayBuffer()));
    return files;
  } catch {
    return null;
  }
}
