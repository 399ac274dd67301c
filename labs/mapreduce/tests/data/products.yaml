# How this lab compares with the products that it names. See "Naming a product" in docs/adding-a-lab.md.

- items: ['preset Spark 4.3.0, local[2]', 'preset Spark 4.3.0, cluster', setting max_failures, lesson worker-failure]
  product: Spark 4.3.0
  behavior: >-
    A job fails when one task has failed `spark.task.maxFailures` times, 4 by default. With `local[2]`, the first crash
    failed it regardless.
  sources: [https://github.com/apache/spark/pull/14287, measured]
  model: Aborts the job at the same counts.
  tests: [labs/mapreduce/tests/lab/products.rs::spark_presets_match_measurements]
  difference: A reducer retries a failed fetch for ever, whereas Spark reruns the map stage.

- items: ['preset PySpark 4.3.0, reduceByKey(words)', lesson map-versus-flatmap]
  product: PySpark 4.3.0
  behavior: >-
    Without `(word, 1)`, it unpacked two-letter words as pairs and returned wrong counts. Other words raised an error.
  sources: [https://github.com/apache/spark/blob/04403ab54247/python/pyspark/shuffle.py, measured]
  model: Does the same.
  tests: [labs/mapreduce/tests/lab/products.rs::spark_presets_match_measurements]
  difference: A whole line is a valid key here, whereas PySpark rejects a list.

- items: [variant lineage, lesson lineage-recovery]
  product: Spark, documentation at commit 00bb4ad
  behavior: 'Transformations are lazy: they are recorded, and computed when an action needs their result.'
  sources: [https://github.com/apache/spark/blob/00bb4ad46e37/docs/rdd-programming-guide.md]
  model: Runs nothing before an action, and recomputes only lost partitions.
  tests: [crates/conformance/src/lessons_and_traces.rs::every_lesson_passes]
  difference: Results are always cached in memory, which a Spark program must request.

- items: [setting heartbeat_us, setting dead_us]
  product: Hadoop's HDFS at commits 0011136 and 00a7eba
  behavior: >-
    Heartbeats are 3 s apart. A DataNode is dead after two recheck intervals of 5 minutes and ten heartbeats, or 10.5
    minutes.
  sources:
    - https://github.com/apache/hadoop/blob/0011136e66e1/hadoop-hdfs-project/hadoop-hdfs/src/main/java/org/apache/hadoop/hdfs/DFSConfigKeys.java
    - https://github.com/apache/hadoop/blob/00a7ebab223f/hadoop-hdfs-project/hadoop-hdfs/src/main/java/org/apache/hadoop/hdfs/server/blockmanagement/DatanodeManager.java
  model: One heartbeat and one timeout cover both blocks and tasks.
  difference: HDFS tracks only blocks, and marks a node as stale before it is dead.

- items: [lesson straggler]
  product: Google's MapReduce, paper of 2004
  behavior: Without backup tasks, the sort took 1,283 s, which is 44% longer (§5.4).
  sources: [https://research.google.com/archive/mapreduce-osdi04.pdf]
  model: Starts a backup copy of a slow task.
  tests: [crates/conformance/src/lessons_and_traces.rs::every_lesson_passes]
  difference: The job counts the words of a short text, so the percentage is not reproduced.
