// A Kafka client with default delivery guarantees. Prints one line for each command, and ends at the first that fails.
// Usage: KafkaClient SERVERS COMMAND...; the words of a command are separated by colons.

import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.*;

public class KafkaClient {
  static final Map<String, Object> settings = new HashMap<>();
  static Admin admin;

  public static void main(String[] args) {
    settings.put("bootstrap.servers", args[0]);
    admin = Admin.create(settings);
    try {
      for (int at = 1; at < args.length; at++) System.out.println(run(args[at].split(":")));
    } catch (Exception error) {
      error.printStackTrace();
      System.exit(1);
    }
    System.exit(0);
  }

  static Object run(String[] words) throws Exception {
    String topic = words.length > 1 ? words[1] : "";
    switch (words[0]) {
      case "create": // TOPIC:BROKERS..., such as 1,2 for each partition
        var assignment = new HashMap<Integer, List<Integer>>();
        for (int at = 2; at < words.length; at++) assignment.put(at - 2, parseBrokers(words[at]));
        admin.createTopics(List.of(new NewTopic(topic, assignment))).all().get();
        return awaitInSync(topic, assignment.size());
      case "grow": // TOPIC:BROKERS
        int count = describe(topic).size() + 1;
        var added = NewPartitions.increaseTo(count, List.of(parseBrokers(words[2])));
        admin.createPartitions(Map.of(topic, added)).all().get();
        return awaitInSync(topic, count);
      case "set": // TOPIC:KEY:VALUE
        var change = new AlterConfigOp(new ConfigEntry(words[2], words[3]), AlterConfigOp.OpType.SET);
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all().get();
        while (!words[3].equals(admin.describeConfigs(List.of(resource)).all().get().get(resource).get(words[2]).value()))
          Thread.sleep(100);
        return "set";
      case "send": // TOPIC:PARTITION:TEXT[:AGE_DAYS], each with a new producer id
        long ageMs = words.length > 4 ? Duration.ofDays(Long.parseLong(words[4])).toMillis() : 0;
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
          long time = System.currentTimeMillis() - ageMs;
          return producer.send(new ProducerRecord<>(topic, Integer.valueOf(words[2]), time, "", words[3])).get().offset();
        }
      case "fill": // TOPIC:PREFIX:COUNT; sends PREFIX0 and so on to the partitions in turn, with one producer id
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
          int partitions = producer.partitionsFor(topic).size();
          var sent = new ArrayList<java.util.concurrent.Future<RecordMetadata>>();
          for (int number = 0; number < Integer.parseInt(words[3]); number++)
            sent.add(producer.send(new ProducerRecord<>(topic, number % partitions, "", words[2] + number)));
          for (var one : sent) one.get();
        }
        return "filled";
      case "delete": // TOPIC
        admin.deleteTopics(List.of(topic)).all().get();
        // The name is free only once the controller has removed the topic's znodes.
        var again = List.of(new NewTopic(topic, 1, (short) 1));
        for (int tries = 0; ; tries++, Thread.sleep(100)) {
          try {
            admin.createTopics(again, new CreateTopicsOptions().validateOnly(true)).all().get();
            return "deleted";
          } catch (java.util.concurrent.ExecutionException error) {
            if (tries == 600) throw error;
          }
        }
      case "produce": // TOPIC:STOP_FILE; prints each number that was acknowledged, until the file exists
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
          for (int number = 1; !new java.io.File(words[2]).exists(); number++, Thread.sleep(100)) {
            producer.send(new ProducerRecord<>(topic, "" + number, "" + number)).get();
            System.out.println(number);
          }
        }
        return "stopped";
      case "read": // TOPIC[:GROUP]; a group goes on where it stopped
        return String.join(" ", read(topic, words.length > 2 ? words[2] : null));
      case "in-sync": // TOPIC
        return awaitInSync(topic, 1);
      case "leaders": // TOPIC
        return String.join(" ", describe(topic).stream().map(partition -> partition.leader().idString()).toList());
      case "topics":
        return String.join(" ", new TreeSet<>(admin.listTopics().names().get()));
      default:
        throw new IllegalArgumentException(words[0]);
    }
  }

  static List<Integer> parseBrokers(String list) {
    return Arrays.stream(list.split(",")).map(Integer::valueOf).toList();
  }

  static List<TopicPartitionInfo> describe(String topic) throws Exception {
    return admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions();
  }

  static String awaitInSync(String topic, int count) throws Exception {
    Object seen = null;
    for (int tries = 0; tries < 600; tries++, Thread.sleep(200)) {
      try {
        var partitions = describe(topic);
        seen = partitions;
        if (partitions.size() >= count && partitions.stream().allMatch(one -> one.isr().size() == one.replicas().size()))
          return "in sync";
      } catch (java.util.concurrent.ExecutionException error) {
        seen = error;
      }
    }
    throw new IllegalStateException(topic + " is not in sync: " + seen);
  }

  static List<String> read(String topic, String group) throws Exception {
    var own = new HashMap<>(settings);
    own.put("auto.offset.reset", "earliest");
    if (group != null) own.put("group.id", group);
    try (var consumer = new KafkaConsumer<>(own, new StringDeserializer(), new StringDeserializer())) {
      var partitions = describe(topic).stream().map(one -> new TopicPartition(topic, one.partition())).toList();
      consumer.assign(partitions);
      var ends = consumer.endOffsets(partitions);
      var texts = new ArrayList<String>();
      for (int tries = 0; partitions.stream().anyMatch(one -> consumer.position(one) < ends.get(one)); tries++) {
        if (tries == 300) throw new IllegalStateException(topic + " can't be read up to " + ends);
        consumer.poll(Duration.ofMillis(200)).forEach(record -> texts.add(record.value()));
      }
      if (group != null) consumer.commitSync();
      return texts;
    }
  }
}
