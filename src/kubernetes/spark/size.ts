// Computes the memory, cores and GPUs that the driver and executors of a Spark run request.
// Sources: Spark's BasicDriverFeatureStep and BasicExecutorFeatureStep, and the operator's submission.go.
import { type JsonObject, textAt } from "../../core/json/json.ts";
import type { Role } from "./application.ts";
import { sparkAmount } from "./memory.ts";
import { createReader, executorCount, type Reader } from "./settings.ts";

/** Memory in MiB. */
export interface PodSize {
  readonly heap: number;
  readonly overhead: number;
  /** Explains how the overhead was computed. "" if it is set explicitly. */
  readonly overheadFormula: string;
  readonly offHeap: number;
  readonly python: number;
  readonly request: number;
  readonly limit: number;
  /** How many tasks it can run at once and, below, the cores that it requests of a node. */
  readonly cores: number;
  readonly requestedCores: number;
  readonly gpus: number;
}

export interface RunSize extends Readonly<Record<Role, PodSize>> {
  /** `max` is null under dynamic allocation without a maximum. */
  readonly executors: { readonly min: number; readonly max: number | null; readonly isDynamic: boolean };
  /** A sentence for each value that Spark would refuse. With any, the numbers mean nothing. */
  readonly misread: readonly string[];
}

export function runSize(spec: JsonObject): RunSize {
  const read = createReader(spec);
  const sizes = { driver: podSize(spec, "driver", read), executor: podSize(spec, "executor", read) };
  return { ...sizes, executors: executorCount(spec, read), misread: [...read.misread] };
}

function podSize(spec: JsonObject, role: Role, read: Reader): PodSize {
  const heap = read.memory([role, "memory"], `spark.${role}.memory`) ?? 1024;
  const explicit = read.memory([role, "memoryOverhead"], `spark.${role}.memoryOverhead`);
  // The operator passes memoryOverheadFactor before sparkConf, and all other fields after it. The later one wins.
  const factor =
    read.factor(`spark.${role}.memoryOverheadFactor`, "spark.kubernetes.memoryOverheadFactor", [
      "memoryOverheadFactor",
    ]) ?? (spec.type === "Python" || spec.type === "R" ? 0.4 : 0.1);
  const isBefore4 = /^v?[23]\./.test(textAt(spec, "sparkVersion"));
  const min = (isBefore4 ? null : read.memory(`spark.${role}.minMemoryOverhead`)) ?? 384;
  const overhead = explicit ?? Math.max(Math.trunc(factor * heap), min);
  const isExecutor = role === "executor";
  const offHeap = isExecutor && read.isOn("spark.memory.offHeap.enabled") ? read.bytes("spark.memory.offHeap.size") : 0;
  const python = isExecutor && spec.type === "Python" ? read.memory("spark.executor.pyspark.memory") : 0;
  const request = heap + overhead + (offHeap ?? 0) + (python ?? 0);
  const cores = read.count([role, "cores"], `spark.${role}.cores`) ?? 1;
  return {
    heap,
    overhead,
    offHeap: offHeap ?? 0,
    python: python ?? 0,
    request,
    cores,
    overheadFormula: explicit === null ? `max(${factor} × ${sparkAmount(heap)}, ${sparkAmount(min)})` : "",
    limit: read.memory([role, "memoryLimit"]) ?? request,
    requestedCores: read.cpu([role, "coreRequest"], `spark.kubernetes.${role}.request.cores`) ?? cores,
    gpus: read.count([role, "gpu", "quantity"], `spark.${role}.resource.gpu.amount`) ?? 0,
  };
}
