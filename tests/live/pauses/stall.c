// A preloaded library that holds every sync during the first 6 seconds of each 30, as shared storage might.
// All servers have the same clock, so they stall together. It acts only while the file /tmp/stall exists.
#define _GNU_SOURCE
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static int sync_slowly(long call, int file) {
    while (time(NULL) % 30 < 6 && access("/tmp/stall", F_OK) == 0) {
        usleep(20000);
    }
    return syscall(call, file);
}

int fsync(int file) { return sync_slowly(SYS_fsync, file); }

int fdatasync(int file) { return sync_slowly(SYS_fdatasync, file); }
