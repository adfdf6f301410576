/*
 * A member of the share group QUEUE on the topic QUEUE, with explicit acknowledgements. It runs until SIGTERM.
 *
 *   share_worker QUEUE commit|poll WORK_MICROSECONDS [SETTING=VALUE]...
 *
 * "commit" sends the acknowledgements of each poll in a request of their own; "poll" leaves them to the next fetch.
 * A record is released while its delivery count is at most its header "failures", and rejected if it has a header
 * "reject". Each delivery is printed before it is acknowledged, as one line of tab-separated fields:
 *
 *   received (us), finished (us), offset, timestamp (ms), delivery count, outcome, key, value, NAME=VALUE for each header
 *
 * Errors that a failover causes are printed on standard error after "error: ". Others end the program with status 1.
 */
#define _POSIX_C_SOURCE 200809L

#include <ctype.h>
#include <inttypes.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include <rdkafka.h>

enum { POLL_MS = 100, COMMIT_MS = 30000 };

static volatile sig_atomic_t stopping;

static void on_stop(int number) {
    (void)number;
    stopping = 1;
}

static _Noreturn void die(const char *step, const char *reason) {
    fprintf(stderr, "fatal: %s: %s\n", step, reason);
    exit(1);
}

static void require(const char *step, rd_kafka_resp_err_t code) {
    if (code) {
        die(step, rd_kafka_err2str(code));
    }
}

static void report(const char *step, rd_kafka_error_t *error) {
    if (!error) {
        return;
    }
    if (rd_kafka_error_is_fatal(error)) {
        die(step, rd_kafka_error_string(error));
    }
    fprintf(stderr, "error: %s: %s\n", step, rd_kafka_error_string(error));
    rd_kafka_error_destroy(error);
}

static void on_acknowledged(rd_kafka_share_t *member, rd_kafka_share_partition_offsets_list_t *offsets,
                            rd_kafka_resp_err_t code, void *context) {
    (void)member;
    (void)offsets;
    (void)context;
    if (code) {
        fprintf(stderr, "error: acknowledgement: %s\n", rd_kafka_err2str(code));
    }
}

static int64_t now_us(void) {
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    return (int64_t)now.tv_sec * 1000000 + now.tv_nsec / 1000;
}

static void set(rd_kafka_conf_t *settings, const char *name, const char *value) {
    char reason[512];
    if (rd_kafka_conf_set(settings, name, value, reason, sizeof reason) != RD_KAFKA_CONF_OK) {
        die(name, reason);
    }
}

static rd_kafka_share_t *join(const char *queue, char **pairs) {
    rd_kafka_conf_t *settings = rd_kafka_conf_new();
    set(settings, "group.id", queue);
    set(settings, "share.acknowledgement.mode", "explicit");
    /* The broker computes the checksums of the batches that it rebuilds. */
    set(settings, "check.crcs", "true");
    for (; *pairs; pairs++) {
        char *equals = strchr(*pairs, '=');
        if (!equals) {
            die(*pairs, "expected SETTING=VALUE");
        }
        *equals = '\0';
        set(settings, *pairs, equals + 1);
    }

    char reason[512];
    rd_kafka_share_t *member = rd_kafka_share_consumer_new(settings, reason, sizeof reason);
    if (!member) {
        die("create", reason);
    }
    report("callback", rd_kafka_share_set_acknowledgement_commit_cb(member, on_acknowledged, NULL));
    rd_kafka_topic_partition_list_t *topics = rd_kafka_topic_partition_list_new(1);
    rd_kafka_topic_partition_list_add(topics, queue, RD_KAFKA_PARTITION_UA);
    require("subscribe", rd_kafka_share_subscribe(member, topics));
    rd_kafka_topic_partition_list_destroy(topics);
    return member;
}

static void print_field(char separator, const void *bytes, size_t size) {
    const unsigned char *text = bytes;
    putchar(separator);
    for (size_t i = 0; i < size; i++) {
        putchar(isprint(text[i]) ? text[i] : '?');
    }
}

static void process(rd_kafka_share_t *member, const rd_kafka_message_t *record, int64_t received_us) {
    require("record", record->err);
    rd_kafka_headers_t *headers = NULL;
    rd_kafka_resp_err_t parsed = rd_kafka_message_headers(record, &headers);
    if (parsed != RD_KAFKA_RESP_ERR__NOENT) {
        require("headers", parsed);
    }

    int count = rd_kafka_message_delivery_count(record);
    const char *name;
    const void *value;
    size_t size;
    rd_kafka_share_AcknowledgeType_t type = RD_KAFKA_SHARE_ACKNOWLEDGE_TYPE_ACCEPT;
    const char *outcome = "ACCEPT";
    /* librdkafka ends the value of a header with a zero byte. */
    if (headers && !rd_kafka_header_get_last(headers, "failures", &value, &size) && count <= atoi(value)) {
        type = RD_KAFKA_SHARE_ACKNOWLEDGE_TYPE_RELEASE;
        outcome = "RELEASE";
    } else if (headers && !rd_kafka_header_get_last(headers, "reject", &value, &size)) {
        type = RD_KAFKA_SHARE_ACKNOWLEDGE_TYPE_REJECT;
        outcome = "REJECT";
    }

    printf("%" PRId64 "\t%" PRId64 "\t%" PRId64 "\t%" PRId64 "\t%d\t%s", received_us, now_us(), record->offset,
           rd_kafka_message_timestamp(record, NULL), count, outcome);
    print_field('\t', record->key, record->key_len);
    print_field('\t', record->payload, record->len);
    for (size_t i = 0; headers && !rd_kafka_header_get_all(headers, i, &name, &value, &size); i++) {
        print_field('\t', name, strlen(name));
        print_field('=', value, size);
    }
    putchar('\n');
    /* A short line is one write to a pipe, so SIGKILL cannot truncate it. */
    if (fflush(stdout)) {
        die("print", "standard output is not writable");
    }
    require("acknowledge", rd_kafka_share_acknowledge_type(member, record, type));
}

/* on_acknowledged reports the result of each partition. */
static void commit(rd_kafka_share_t *member) {
    rd_kafka_topic_partition_list_t *results = NULL;
    report("commit", rd_kafka_share_commit_sync(member, COMMIT_MS, &results));
    if (results) {
        rd_kafka_topic_partition_list_destroy(results);
    }
}

int main(int count, char **words) {
    if (count < 4) {
        die("usage", "share_worker QUEUE commit|poll WORK_MICROSECONDS [SETTING=VALUE]...");
    }
    bool commits = strcmp(words[2], "commit") == 0;
    long work_us = atol(words[3]);
    struct timespec work = {.tv_sec = work_us / 1000000, .tv_nsec = work_us % 1000000 * 1000};
    signal(SIGTERM, on_stop);
    pid_t parent = getppid();
    rd_kafka_share_t *member = join(words[1], words + 4);

    /* A test run that is interrupted must not leave members behind. */
    while (!stopping && getppid() == parent) {
        rd_kafka_messages_t *records = NULL;
        report("poll", rd_kafka_share_poll(member, POLL_MS, &records));
        int64_t received_us = now_us();
        size_t size = rd_kafka_messages_count(records);
        for (size_t i = 0; i < size; i++) {
            if (work_us > 0) {
                nanosleep(&work, NULL);
            }
            process(member, rd_kafka_messages_get(records, i), received_us);
        }
        if (commits && size > 0) {
            commit(member);
        }
        rd_kafka_messages_destroy(records);
    }
    report("close", rd_kafka_share_consumer_close(member));
    report("destroy", rd_kafka_share_destroy(member));
    return 0;
}
