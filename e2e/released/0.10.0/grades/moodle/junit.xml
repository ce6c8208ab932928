<?xml version="1.0" encoding="UTF-8"?>
<testsuites>
  <testsuite name="solved_71" tests="2" failures="0" time="11.906" errors="0">
    <testcase classname="solved_71" name="Level 1: One node (program, seed 1)" time="3.349"/>
    <testcase classname="solved_71" name="Level 2: A ring (program, seed 1)" time="8.557"/>
  </testsuite>
  <testsuite name="starter_72" tests="2" failures="2" time="2.886" errors="0">
    <testcase classname="starter_72" name="Level 1: One node (program, seed 1)" time="1.625">
      <failure message="64cf started 60 rounds ago and still reports no successor. It has no contact, so it must create the ring. The handler involved is `start`.">64cf started 60 rounds ago and still reports no successor. It has no contact, so it must create the ring. The handler involved is `start`.</failure>
    </testcase>
    <testcase classname="starter_72" name="Level 2: A ring (program, seed 1)" time="1.261">
      <failure message="24cf started 60 rounds ago and still reports no successor. It has no contact, so it must create the ring. The handler involved is `start`.">24cf started 60 rounds ago and still reports no successor. It has no contact, so it must create the ring. The handler involved is `start`.</failure>
    </testcase>
  </testsuite>
</testsuites>
