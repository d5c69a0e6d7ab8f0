// The keys that rules can name for the verbs whose keys are fixed. The values of all these keys are quantities.

const resources = ["cpu", "memory", "ephemeral-storage"];

/** `set resources` also takes huge pages, and extended resources such as `nvidia.com/gpu`. */
export const quantityKeys: ReadonlyMap<string, readonly string[]> = new Map([
  ["set resources", ["requests", "limits"].flatMap((side) => resources.map((resource) => `${side}.${resource}`))],
  ["autoscale", ["min", "max"]],
  ["expand", ["size"]],
]);

export const isOtherResourceKey = (key: string): boolean => /^(requests|limits|\*)\.(hugepages-|.+\/)/.test(key);
